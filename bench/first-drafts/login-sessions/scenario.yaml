name: login-sessions
summary: Two servers and a database. Clients log in, use and refresh their tokens, log out, and try the spent tokens.
protocol: ./protocol.ts
nodes: [db, auth1, auth2]
until: 5s
clients:
  count: 4
  keys: 2
  target: { nodes: [auth1, auth2] }
  operations:
    - { request: resetPassword, args: { key: $key, password: { $oneOf: [red, blue] } } }
    - request: login
      weight: 8
      args: { key: $key, password: { $oneOf: [red, blue] }, device: $unique }
      keep: first
      then:
        - { request: validate, args: { key: $key, token: $first } }
        - { request: refresh, args: { key: $key, token: $first }, keep: second }
        - { request: validate, args: { key: $key, token: $second } }
        - { request: logout, args: { key: $key, token: $second }, ifUnknown: repeat }
        - { request: validate, args: { key: $key, token: $second } }
    - request: login
      weight: 4
      args: { key: $key, password: { $oneOf: [red, blue] }, device: $unique }
      keep: first
      then:
        - { request: refresh, args: { key: $key, token: $first }, keep: second }
        - { request: validate, args: { key: $key, token: $second } }
        - { request: refresh, args: { key: $key, token: $first }, ifUnknown: repeat }
check: { name: Spent Tokens, history: ./history.ts }
progress: 2s
swarm: { permanent: { not: db } }
