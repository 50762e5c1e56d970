name: yjs
summary: Three replicas of a Yjs array.
programs: ./yjs.js
library: true
requests: [add, read]
nodes: 3
until: 4s
network: { transport: connection }
clients:
  count: 3
  think: 200ms
  target: random
  operations: [{ request: add, args: { key: $key, value: $unique } }, { request: read }]
check: { consistency: eventual, model: set }
swarm: {}
