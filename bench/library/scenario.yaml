name: coaty
summary: A key-value store on a port of etcd's Raft.
programs: ./node.js
library: true
consensus: true
requests: [read, write]
env: { TIMEOUT_MS: 0 }
nodes: 3
until: 6s
clients: { count: 3, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
swarm: {}
