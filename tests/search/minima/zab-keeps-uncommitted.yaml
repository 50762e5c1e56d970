# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: zab/bug-kept-uncommitted
seed: "1"
bug: keeps-uncommitted
property: Total Order
digest: e798a45b70b2e977
plan: # all that there is and happens
  nodes: 3
  options: { synchronization: zookeeper }
  network: { latency: { uniform: [1 ms, 5 ms] } }
  clocks: true
  script:
    - { at: 0, client: c1, request: write, args: { key: x, value: 1 }, target: n3 }
    - { at: 0, client: c2, request: write, args: { key: x, value: 2 }, target: n2 }
  faults:
    - { at: 40 ms, do: partition, shape: { groups: [[n3], [n1, n2]] }, for: 40 ms }
  until: 1.5 s
others: dull # where chance decides, nothing interesting happens
