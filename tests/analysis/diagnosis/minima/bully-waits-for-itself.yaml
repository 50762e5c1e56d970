# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: bully/bug-unfinished-reorganization
seed: "1"
bug: waits-for-itself
property: everybody settles
digest: d1cb6d028dbb1e66
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  options: { electsAtStart: false, repairedAfterMs: 300 }
  network: { latency: { constant: 1 ms } }
  clocks: true
  script:
    - { at: 10 ms, client: c1, request: elect, args: {}, target: n2 }
  faults:
    - { at: 0, do: crash, target: n3, for: 40 ms }
    - { at: 40 ms, do: crash, target: n1 }
    - { at: 70 ms, do: crash, target: n3 }
  until: 4 s
