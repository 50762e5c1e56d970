name: two-primaries
summary: A script promotes the standby when the primary does not answer.
nodes: [web, monitor, db1, db2]
programs:
  web: ./server.js
  monitor: ./failover.js
  db1: { postgres: { init: ./schema.sql, endpoint: { name: pg, delay: 200ms } } }
  db2: { postgres: { standbyOf: db1 } }
client: ./client.js
env: { PRIMARY: pg, FENCE: false }
clients:
  count: 1
  think: { uniform: [100ms, 300ms] }
  target: { nodes: [web] }
  operations: [{ request: add, args: { key: $key, value: $unique } }]
until: 3s
strict: [lost-commit]
swarm: {}
