name: hashicorp-raft
summary: A store on hashicorp/raft stays linearizable under faults.
nodes: 3
programs: .
client: ./client.mjs
fileSystem: ext4 # Bolt does not sync its directory.
env: { BUG: none }
clients:
  count: 3
  target: random
  start: 2s
  think: { exponential: { mean: 800ms } }
  timeout: 500ms
  operations:
    - { request: read, args: { key: $key } }
    - { request: write, args: { key: $key, value: $unique } }
until: 15s
check: { model: cas-register, consistency: linearizable }
swarm: { families: [crash, partition, pause] }
