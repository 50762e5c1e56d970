# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: bully/bug-forgotten-check
seed: "1"
bug: forgets-next-check
property: one coordinator
digest: 6f59409c40afa151
plan: # all that there is and happens
  nodes: 3
  options: { quorum: true }
  script:
    - { at: 690 ms, client: c1, request: elect, args: {}, target: n2 }
  faults:
    - { at: 0, do: partition, shape: { isolate: n3 }, for: 690 ms }
  until: 10 s
  clocks: true
others: dull # where chance decides, nothing interesting happens
