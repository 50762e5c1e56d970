name: refresh-revives-session
summary: The password is reset between the read and the write of a refresh.
protocol: ../protocol.ts
bug: refresh-revives-session
nodes: [db, auth1, auth2]
until: 2s
network: { latency: 2ms }
check: { name: Spent Tokens, history: ../history.ts }
script:
  - { at: 100ms, client: c1, request: login, args: { key: x, password: red, device: 1 }, target: auth1 }
  - { at: 200ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 287ms, client: c2, request: resetPassword, args: { key: x, password: blue }, target: auth2 }
  - { at: 300ms, client: c1, request: refresh, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 600ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 1 } }, target: auth1 }
