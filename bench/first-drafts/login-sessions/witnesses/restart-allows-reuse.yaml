name: restart-allows-reuse
summary: A spent token is refreshed at a server that has restarted since.
protocol: ../protocol.ts
bug: restart-allows-reuse
nodes: [db, auth1, auth2]
until: 2s
network: { latency: 2ms }
check: { name: Spent Tokens, history: ../history.ts }
script:
  - { at: 100ms, client: c1, request: login, args: { key: x, password: red, device: 1 }, target: auth1 }
  - { at: 200ms, client: c1, request: refresh, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 600ms, client: c1, request: refresh, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 700ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 1 } }, target: auth1 }
faults:
  - { do: crash, target: auth1, at: 300ms, for: 100ms }
