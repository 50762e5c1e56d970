name: orm
summary: express, Sequelize and SQLite.
nodes: [web]
programs: ./orm.cjs
client: ./client.js
clients: { count: 2, start: 500ms, think: 100ms, operations: [{ request: read }, { request: write }] }
until: 3s
swarm: { families: [partition, link] }
check: { consistency: linearizable, model: kv }
