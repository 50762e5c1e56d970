# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: paxos/bug-forgotten-promise
seed: "1"
bug: forgets-promise
property: Agreement
digest: dfb78da867d666ec
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  options: { timeoutMs: 60000, cure: none }
  network: { latency: { uniform: [1 ms, 5 ms] } }
  clocks: true
  script:
    - { at: 0, client: c1, request: propose, args: { value: a }, target: n1 }
    - { at: 20 ms, client: c2, request: propose, args: { value: b }, target: n3 }
  faults:
    - { at: 0, do: link, from: n1, to: n3, rule: { loss: 1 } }
    - { at: 0, do: link, from: n1, to: n2, types: [Phase2a], rule: { hold: true }, for: 30 ms }
    - { at: 30 ms, do: crash, target: n2, for: 2 ms }
  until: 600 ms
others: default # random choices take their defaults: no loss, typical delays
