# fleet.csv is generated: 60 machines in 6 racks over 90 days, with exponential times. On average, a machine fails after
# 45 days for one day, and a rack after 90 days for three hours.
name: How many replicas, where, and when to replace one
trace: { file: fleet.csv, fleetSize: 60 }
protocols: [raft]
placement: { over: rack }
replacement: { after: 1h, copy: 30min }
set:
  nodes: [3, 5]
  placement: [random, spread]
  replacement.after: [never, 1h]
outageAfter: 200ms
seeds: 3
