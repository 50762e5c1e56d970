name: counter-on-postgres
summary: Every add is counted once.
nodes: [web, db]
programs: { web: ./on-postgres.js, db: { postgres: { init: [./schema.sql] } } }
client: ../../matrix/systems/client.js
env: { BUG: none, EDIT: none }
clients: { count: 3, operations: [{ request: add, args: { value: 1 } }, { request: read, args: {} }] }
until: 1s
check: { model: counter, consistency: linearizable }
swarm: { families: [link, pause] }
