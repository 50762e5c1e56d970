name: Raft in a partial partition
trace: { file: links.csv }
protocols:
  - { name: Raft, protocol: raft }
  - { name: Raft with pre-vote and checkQuorum, protocol: raft, options: { preVote: true, checkQuorum: true } }
clients: { think: 100ms }
outageAfter: 200ms
seeds: 15
