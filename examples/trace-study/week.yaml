name: Four stores, one week of failures
trace: { file: week.csv, unit: s, nodes: 5, means: crash }
protocols:
  - { name: Raft, protocol: raft }
  - { name: Multi-Paxos, protocol: multi-paxos }
  - { name: VR, protocol: viewstamped-replication }
  - { name: Quorum, protocol: quorum, options: { n: 5, r: 3, w: 3 } }
outageAfter: 200ms
seeds: 5
