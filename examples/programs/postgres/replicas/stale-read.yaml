name: stale-read
summary: A user places an order, and the list of orders comes from a standby.
nodes: [web, db1, db2]
programs:
  web: ./server.js
  db1: { postgres: { init: ./schema.sql } }
  db2: { postgres: { standbyOf: db1 } }
client: ./client.js
env: { PRIMARY: db1, REPLICA: db2, READS: replica, CHECK_POSITION: false }
clients:
  count: 1
  operations: [{ request: add, args: { key: $key, value: $unique } }, { request: read }]
until: 2s
check: { consistency: read-your-writes, model: set }
swarm: {}
