name: etcd-raft
summary: A store on etcd's raft library stays linearizable under crashes and partitions.
nodes: 3
programs: .
library: true
consensus: true
requests: [read, write, cas]
env: { BUG: none }
clients:
  count: 4
  think: { exponential: { mean: 100ms } }
  timeout: 500ms
  operations:
    # Most values are unique, because a write that has timed out can explain any later read of its value.
    - { request: read, args: { key: $key }, weight: 3 }
    - { request: write, args: { key: $key, value: $unique } }
    - { request: write, args: { key: $key, value: 0 } }
    - { request: cas, args: { key: $key, from: 0, to: $unique } }
until: 8s
progress: 2s
check: { model: cas-register, consistency: linearizable }
swarm: { families: [crash, partition] }
