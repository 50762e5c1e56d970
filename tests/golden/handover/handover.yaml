name: handover
summary: The second leader lacks the data of the first.
programs: ./node.mjs
requests: [read, write]
nodes: 2
until: 1s
clocks: true
clients: { count: 1, keys: 1, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
finalReads: false
