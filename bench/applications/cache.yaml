name: cache
summary: fastify, pino and Redis.
nodes: [web, redis]
programs: { web: ./cache.cjs, redis: { redis: {} } }
client: ./client.js
clients: { count: 2, start: 500ms, think: 100ms, operations: [{ request: read }, { request: write }] }
until: 3s
swarm: { families: [partition, link] }
check: { consistency: linearizable, model: kv }
