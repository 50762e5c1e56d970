name: reused-key
summary: An edit is lost, because two entries get the same key.
programs: ./node.mjs
library: true
convergence: { keeps: [add] }
requests: [add]
nodes: 2
until: 1s
clients: { count: 1, target: pinned, operations: [{ request: add, args: { value: $unique } }] }
