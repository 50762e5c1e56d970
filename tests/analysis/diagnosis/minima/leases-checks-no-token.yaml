# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: leases/paused-holder
seed: "1"
bug: checks-no-token
property: no write is lost
digest: 772dd71883925d3a
plan: # the complete setup: nodes, operations and faults
  nodes: [lock, storage, a, b]
  clocks: true
  script:
    - { at: 0, client: c1, request: add, args: {}, target: a }
    - { at: 100 ms, client: c2, request: add, args: {}, target: b }
  faults:
    - { do: pause, target: a, when: { delivered: ReadOk, node: a }, after: 1 ms, for: 1.5 s }
  until: 6 s
others: default # random choices take their defaults: no loss, typical delays
