# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: bully/returning-coordinator
seed: 1/3
bug: halts-nobody
property: one coordinator
digest: d3c261f357ca4816
plan: # the complete setup: nodes, operations and faults
  nodes: 5
  options: { repairedAfterMs: 2500 }
  clocks: true
  faults:
    - { at: 0, do: crash, target: n5, for: 200 ms }
  until: 6 s
others: default # random choices take their defaults: no loss, typical delays
