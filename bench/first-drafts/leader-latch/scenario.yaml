name: leader-latch
summary: A store and three candidates, without clients.
protocol: ./protocol.ts
nodes: [store, app1, app2, app3]
until: 6s
swarm: { permanent: { not: store } }
