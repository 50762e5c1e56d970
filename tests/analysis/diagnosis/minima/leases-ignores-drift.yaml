# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: leases/drifting-clocks
seed: 1/2
bug: ignores-drift
property: one valid lease
digest: 86e1e9ac407eeb19
plan: # the complete setup: nodes, operations and faults
  nodes: [lock, storage, a, b]
  options: { driftPpmMax: 100000, fencing: false }
  clocks: { driftPpmMax: 0, perNode: { lock: { driftPpm: 100000 }, a: { driftPpm: -100000 }, b: { driftPpm: -100000 } } }
  script:
    - { at: 0, client: c1, request: add, args: {}, target: a }
    - { at: 0, client: c2, request: add, args: {}, target: b }
  faults:
    - { at: 0, do: pause, target: storage, for: 960 ms }
  until: 6 s
others: default # random choices take their defaults: no loss, typical delays
