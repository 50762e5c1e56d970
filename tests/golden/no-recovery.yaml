name: counter
summary: The server never reconnects.
nodes: [web, redis]
programs: { web: ./server.mjs, redis: { redis: { persistence: always } } }
client: ./client.mjs
env: { REDIS_HOST: redis, DEFECT: never-reconnects }
clients: { count: 2, operations: [{ request: add, args: { value: 1 } }, { request: read, args: {} }] }
until: 3s
check: { consistency: linearizable, model: self }
swarm: { families: [link] }
