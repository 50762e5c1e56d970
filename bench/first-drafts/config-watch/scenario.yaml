name: config-watch
summary: A primary, two members and two agents, with clients that change a few settings.
protocol: ./protocol.ts
nodes: [primary, m1, m2, agent1, agent2]
until: 5s
clients:
  count: 2
  keys: 5
  target: { nodes: [primary] }
  operations:
    - { request: put, weight: 2, args: { key: $key, value: $unique } }
    - { request: remove, args: { key: $key } }
progress: 2s
swarm: { permanent: { not: primary } }
