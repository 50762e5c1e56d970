# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: two-phase-commit/coordinator-crash
seed: 1/1
bug: forgets-decision
property: AC1 agreement
digest: 4666ad99d2b4adec
plan: # the complete setup: nodes, operations and faults
  nodes: 2
  options: { repairedAfterMs: 3000 }
  clocks: true
  script:
    - { at: 0, client: c1, request: begin, args: { no: [] }, target: n1 }
  faults:
    - { at: 100 ms, do: crash, target: n1, for: 1 s }
  until: 5 s
others: default # random choices take their defaults: no loss, typical delays
