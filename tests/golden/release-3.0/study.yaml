name: Failover
scenarios: [failover.yaml]
set:
  options.electionTimeoutMsMax: [175, 300]
timeUntil:
  new leader: { mark: became-leader, after: crash }
seeds: 3
