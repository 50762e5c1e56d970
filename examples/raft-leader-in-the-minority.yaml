# yaml-language-server: $schema=../docs/schema/scenario.schema.json
#
# A scenario in YAML. Run it:
#   npx splitbrain run examples/raft-leader-in-the-minority.yaml --seed 7
#   npx splitbrain run examples/raft-leader-in-the-minority.yaml --seeds 100 --set network.loss=0.1

name: my/leader-in-the-minority
protocol: raft
summary: The leader and one follower are partitioned from the other three nodes, then the new leader's clock jumps.
teaches: Two nodes can both believe that they are the leader, but only one of them has a majority.

nodes: 5
options:
  preVote: true
  checkQuorum: true

network:
  latency: { uniform: [1ms, 10ms] }
  loss: 0.01
  links:
    # n5 is far away.
    - { from: n5, latency: { exponential: { mean: 25ms, min: 15ms } } }
    - { to: n5, latency: { exponential: { mean: 25ms, min: 15ms } } }

clients:
  count: 4
  keys: 3
  operations:
    - { request: read, weight: 3 }
    - { request: write, weight: 2 }
    - { request: cas }
  retry: true
  stop: 7s

faults:
  - do: partition
    shape:
      isolate: [leader, { random: 1, of: { not: leader } }]
    at: 2s
    for: 1500ms
  # Half a second after the next election, the winner's clock jumps.
  - do: clock
    target: subject
    jump: -2s
    when: { mark: became-leader, from: 2s }
    after: 500ms

check: { consistency: linearizable, model: kv }
progress: 1500ms
until: 8s
swarm:
  families: [crash, pause, partition, link]
  # A crash can lose or tear unsynced writes.
  disk: true
