name: lost-order
summary: A managed database fails over to a distant region while a shop takes orders.
nodes: [web, db1, db2]
programs:
  web: ./server.js
  db1:
    postgres:
      init: ./schema.sql
      settings: { synchronous_standby_names: '*' }
      endpoint: { name: pg, delay: 200ms }
  db2: { postgres: { standbyOf: db1 } }
client: ./client.js
env: { PRIMARY: pg, COMMIT: local } # With synchronous_commit = local, a commit does not wait for the standby.
network:
  links: [{ from: [db1, db2], to: [db1, db2], latency: 80ms }]
clients:
  count: 1
  operations: [{ request: add, args: { key: $key, value: $unique } }]
until: 2s
strict: [lost-commit]
swarm: { kinds: [failover] }
