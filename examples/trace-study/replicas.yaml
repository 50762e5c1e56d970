# A smaller form of fleet.yaml, on the same generated log of 60 machines over 90 days.
name: Three or five replicas
trace: { file: fleet.csv, fleetSize: 60 }
protocols: [raft]
placement: random
set: { nodes: [3, 5] }
outageAfter: 200ms
seeds: 2
