name: etcd
summary: etcd orders all operations by revision, and its watches deliver each change once.
nodes: 3
programs: go run go.etcd.io/etcd --config-file $HOSTNAME.yaml
client: ./client.mjs
fileSystem: ext4 # Bolt does not sync its directory.
logs:
  roles:
    leader: became leader at term (?<term>\d+)
    follower: became follower at term (?<term>\d+)
  marks:
    snapshot: start to snapshot
    snapshot-received: applying snapshot at index (?<index>\d+)
    compaction: 'store.index: compact (?<revision>\d+)'
clients:
  count: 5
  keys: 3
  target: random
  start: 2s
  think: { exponential: { mean: 300ms } }
  timeout: 3s
  operations:
    - { request: read, args: { key: $key }, weight: 40 }
    - { request: put, args: [[w, $key, $unique]], weight: 16 }
    - { request: remove, args: [[w, $key, null]], weight: 8 }
    - { request: txn, args: [[r, $key, null], [w, $key, $unique], [w, latest, $unique]], weight: 4 }
    - { request: watch, args: [continue], weight: 12 }
    # These are rare, so that some watches last for several seconds.
    - { request: watch, args: [reconnect] }
    - { request: watch, args: [replay] }
    - { request: compact, args: {} }
until: 15s
check: { workload: watch }
swarm: {}
