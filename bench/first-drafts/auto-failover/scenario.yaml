name: auto-failover
summary: A monitor and three databases.
protocol: ./protocol.ts
nodes: [monitor, db1, db2, db3]
until: 6s
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
swarm: { permanent: { not: monitor } }
