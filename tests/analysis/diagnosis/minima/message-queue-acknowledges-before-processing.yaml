# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: message-queue/consumer-crash
seed: "1"
bug: acknowledges-before-processing
property: no message is lost
digest: fb60701ea7ec0d28
plan: # the complete setup: nodes, operations and faults
  nodes: [queue, a]
  clocks: true
  script:
    - { at: 0, client: c1, request: send, args: { value: 1 }, target: queue }
  faults:
    - { do: crash, target: a, when: { delivered: Deliver, node: a }, after: 10 ms, for: 100 ms }
  until: 8 s
others: default # random choices take their defaults: no loss, typical delays
