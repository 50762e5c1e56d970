name: rejoins-with-old-cache
summary: A session ends while a server that has cached it cannot reach the database.
protocol: ../protocol.ts
bug: rejoins-with-old-cache
nodes: [db, auth1, auth2]
until: 2s
network: { latency: 2ms }
check: { name: Spent Tokens, history: ../history.ts }
script:
  - { at: 100ms, client: c1, request: login, args: { key: x, password: red, device: 1 }, target: auth1 }
  - { at: 200ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
  - { at: 700ms, client: c1, request: logout, args: { key: x, token: { session: 1, serial: 0 } }, target: auth2 }
  - { at: 1100ms, client: c1, request: validate, args: { key: x, token: { session: 1, serial: 0 } }, target: auth1 }
faults:
  - { do: partition, shape: { groups: [auth1, db] }, at: 300ms, for: 600ms }
