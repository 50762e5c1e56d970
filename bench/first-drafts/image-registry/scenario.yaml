name: image-registry
summary: Two servers, a catalog, an object store and a collector, with clients that share some tags and layers.
protocol: ./protocol.ts
nodes: [catalog, store, collector, api1, api2]
until: 5s
clients:
  count: 3
  keys: 3
  target: { nodes: [api1, api2] }
  operations:
    - { request: pull, weight: 5, args: { key: $key } }
    - { request: push, weight: 3, args: { key: $key, layer: { $oneOf: [alpine, debian, fedora, ubuntu, busybox] } } }
    - { request: untag, args: { key: $key } }
check: { consistency: linearizable, model: ./model.ts }
progress: 2s
swarm: { permanent: [collector, api1, api2] }
