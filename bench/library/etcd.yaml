name: etcd
summary: A key-value store on a port of etcd's Raft, whose requests have no timeout.
programs: ./node.js
library: true
consensus: true
requests: [read, write]
nodes: 3
until: 6s
clients: { count: 3, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
swarm: {}
