name: regions
summary: A meta server, shared storage and three datanodes.
protocol: ./protocol.ts
nodes: [meta, storage, d1, d2, d3]
until: 6s
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
swarm: { permanent: [d1, d2, d3] }
