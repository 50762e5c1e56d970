name: model
summary: The primary-backup model, configured like the servers of cap.yaml.
protocol: primary-backup
nodes: 3
options: { mode: semi-synchronous, acknowledgements: 1, failover: manual, fencing: epochs, readMode: local }
clients:
  count: 3
  keys: 3
  operations: [{ request: append }, { request: read }]
until: 2s
check: { consistency: linearizable, model: kv }
