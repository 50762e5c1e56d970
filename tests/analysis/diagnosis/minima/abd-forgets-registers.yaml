# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: abd/bug-forgotten-register
seed: 1/3
bug: forgets-registers
property: linearizable
online: true
digest: f39416f40fec30e1
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  network: { latency: { uniform: [1 ms, 5 ms] } }
  clocks: true
  script:
    - { at: 0, client: c1, request: write, args: { key: x, value: 1 }, target: n1 }
    - { at: 40 ms, client: c2, request: read, args: { key: x }, target: n3 }
  faults:
    - { at: 0, do: partition, shape: { groups: [[n3], [n1, n2]] }, for: 20 ms }
    - { at: 20 ms, do: crash, target: n2, for: 5 ms }
  until: 1 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.latency c2>n3 request:read#1: 0 # the 1st request:read from c2 to n3 has the minimum latency
  net.latency n2>n3 QueryReply#1: 0 # the 1st QueryReply from n2 to n3 has the minimum latency
  net.latency n3>n2 Query#1: 0 # the 1st Query from n3 to n2 has the minimum latency
