name: n1
advertise-client-urls: http://n1:2379
initial-advertise-peer-urls: http://n1:2380
listen-client-urls: http://0.0.0.0:2379
listen-peer-urls: http://0.0.0.0:2380
initial-cluster: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
data-dir: /data/etcd
enable-grpc-gateway: true
# Low thresholds, so that a short run has snapshots and compactions of several batches. The second has no flag.
snapshot-count: 10
SnapshotCatchUpEntries: 5
experimental-compaction-batch-limit: 2
