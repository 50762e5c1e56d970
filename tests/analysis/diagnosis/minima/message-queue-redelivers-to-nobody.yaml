# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: message-queue/consumer-crash
seed: 1/1
bug: redelivers-to-nobody
property: delivered in the end
digest: 6ef801bc3b377272
plan: # the complete setup: nodes, operations and faults
  nodes: [queue, a, b]
  clocks: true
  script:
    - { at: 0, client: c1, request: send, args: { value: 1 }, target: queue }
    - { at: 0, client: c1, request: send, args: { value: 2 }, target: queue }
  faults:
    - { at: 40 ms, do: crash, target: a, for: 6 ms }
  survivable: true
  until: 8 s
