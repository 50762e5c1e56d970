# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: leases/delayed-reply
seed: 1/2
bug: counts-from-reply
property: one valid lease
digest: b55a1ae86f9cc123
plan: # the complete setup: nodes, operations and faults
  nodes: [lock, storage, a, b]
  options: { patienceMs: 900, fencing: false }
  network: { links: [{ from: lock, to: a, types: [Granted], latency: { constant: 800 ms } }] }
  clocks: true
  script:
    - { at: 0, client: c1, request: add, args: {}, target: a }
    - { at: 0, client: c2, request: add, args: {}, target: b }
  faults:
    - { at: 0, do: pause, target: storage, for: 1.08 s }
  until: 4 s
others: default # random choices take their defaults: no loss, typical delays
