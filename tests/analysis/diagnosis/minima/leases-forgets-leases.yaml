# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: leases/service-restart
seed: 1/1
bug: forgets-leases
property: one valid lease
digest: 280a57904ec70576
plan: # the complete setup: nodes, operations and faults
  nodes: [lock, storage, a, b]
  options: { fencing: false }
  clocks: true
  script:
    - { at: 0, client: c1, request: add, args: {}, target: a }
    - { at: 20 ms, client: c2, request: add, args: {}, target: b }
  faults:
    - { at: 20 ms, do: crash, target: lock, for: 2 ms }
  until: 6 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.latency a>lock Acquire#1: 0 # the 1st Acquire from a to lock has the minimum latency
