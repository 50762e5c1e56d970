name: postgresql
summary: Three sites each have a web server and a PostgreSQL server. Nothing promotes a standby.
nodes: [web1, web2, web3, db1, db2, db3]
programs:
  web*: ./server.js
  db1: { postgres: { init: ./schema.sql, settings: { synchronous_standby_names: 'ANY 1 (db2, db3)' } } }
  db*: { postgres: { standbyOf: db1 } }
client: ./client.js
env: { PRIMARY: db1, REPLICA: db1, COMMIT: 'on', READS: primary }
nodeOptions: { web2: { REPLICA: db2 }, web3: { REPLICA: db3 } }
clients:
  count: 3
  keys: 3
  operations: [{ request: add, args: { key: $key, value: $unique } }, { request: read }]
until: 2s
check: { consistency: linearizable, model: set }
