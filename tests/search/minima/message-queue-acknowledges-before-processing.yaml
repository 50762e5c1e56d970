# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: message-queue/consumer-crash
seed: "1"
bug: acknowledges-before-processing
property: no message is lost
digest: 3d4404bc7b445c26
plan: # all that there is and happens
  nodes: [queue, a]
  script:
    - { at: 0, client: c1, request: send, args: { value: 1 }, target: queue }
  faults:
    - { do: crash, whom: a, when: { delivered: Deliver, node: a }, after: 10 ms, for: 100 ms }
  until: 8 s
  clocks: true
others: dull # where chance decides, nothing interesting happens
