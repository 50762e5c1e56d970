# c is in b, and b in a. One gateway moves a into d while the other moves d into c. Both succeed, which closes a loop.
name: validates-one-ancestor
summary: Two moves race, three levels apart.
protocol: ../protocol.ts
bug: validates-one-ancestor
nodes: [g1, g2, tree, inodes]
until: 1s
network: { latency: 5ms }
script:
  - { at: 0ms, client: c1, target: g1, request: make, args: { name: a, to: /, value: 1 } }
  - { at: 0ms, client: c1, target: g1, request: make, args: { name: b, to: a, value: 2 } }
  - { at: 0ms, client: c1, target: g1, request: make, args: { name: c, to: b, value: 3 } }
  - { at: 0ms, client: c1, target: g1, request: make, args: { name: d, to: /, value: 4 } }
  - { at: 500ms, client: c2, target: g2, request: move, args: { name: d, to: c } }
  - { at: 512ms, client: c1, target: g1, request: move, args: { name: a, to: d } }
check: { consistency: linearizable, model: ../model.ts }
