name: yjs
summary: Three replicas exchange Yjs updates, and ask for the missing ones when a connection opens.
programs: ./replica.js
library: true
convergence: true
env: { UPGRADED: false }
requests: [add]
nodes: 3
until: 3s
network: { transport: connection }
clients: { count: 3, think: 200ms, target: random, operations: [{ request: add, args: { value: $unique } }] }
swarm: {}
