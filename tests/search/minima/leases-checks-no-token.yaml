# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: leases/paused-holder
seed: "1"
bug: checks-no-token
property: no write is lost
digest: 1beb6a7d6cf63fb4
plan: # all that there is and happens
  nodes: [lock, storage, a, b]
  script:
    - { at: 0, client: c1, request: add, args: {}, target: a }
    - { at: 100 ms, client: c2, request: add, args: {}, target: b }
  faults:
    - { do: pause, whom: a, when: { delivered: ReadOk, node: a }, after: 1 ms, for: 1500 ms }
  until: 6 s
  clocks: true
others: dull # where chance decides, nothing interesting happens
