# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: transactions/crash
seed: "1"
bug: replies-before-logging
property: strict-serializable
digest: d0c76d189d7f9c5e
plan: # the complete setup: nodes, operations and faults
  nodes: 1
  clocks: true
  script:
    - { at: 0, client: c1, request: txn, args: [[append, x, 1]] }
    - { at: 100 ms, client: c1, request: txn, args: [[r, x, null]] }
  faults:
    - { at: 50 ms, do: crash, target: n1, for: 10 ms }
  until: 10 s
others: default # random choices take their defaults: no loss, typical delays
