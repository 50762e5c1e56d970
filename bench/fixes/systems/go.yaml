name: counter-on-go
summary: Every add is counted once.
nodes: [web]
programs: ./go
client: ../../matrix/systems/client.js
env: { BUG: none, EDIT: none }
clients: { count: 3, operations: [{ request: add, args: { value: 1 } }, { request: read, args: {} }] }
until: 1s
check: { model: counter, consistency: linearizable }
swarm: { families: [link, pause] }
