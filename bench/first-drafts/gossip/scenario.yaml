name: gossip
summary: Five members, without clients.
protocol: ./protocol.ts
nodes: 5
until: 6s
swarm: {}
