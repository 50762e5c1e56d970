name: login-outlives-reset
summary: The password is reset while a login verifies it.
protocol: ../protocol.ts
bug: login-outlives-reset
nodes: [db, auth1, auth2]
until: 2s
network: { latency: 2ms }
check: { name: Spent Tokens, history: ../history.ts }
script:
  - { at: 195ms, client: c2, request: resetPassword, args: { key: x, password: blue }, target: auth2 }
  - { at: 200ms, client: c1, request: login, args: { key: x, password: red, device: 1 }, target: auth1 }
  - { at: 500ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 600ms, client: c1, request: login, args: { key: x, password: blue, device: 2 }, target: auth1 }
  - { at: 700ms, client: c1, request: validate, args: { key: x, token: { session: 2, serial: 0 } }, target: auth1 }
