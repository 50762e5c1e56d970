name: failover
summary: The leader crashes at a random time, and the run ends with the next election.
protocol: raft
nodes: 3
until: 5s
stopAt: { mark: became-leader, after: crash }
faults:
  - { do: crash, target: leader, at: { uniform: [500ms, 600ms] } }
