name: tinyraft
summary: Five nodes elect a leader, and store their term when it changes.
programs: ./node.js
library: true
consensus: [election]
env: { STORE_FIRST: false }
nodes: 5
until: 3s
swarm: {}
