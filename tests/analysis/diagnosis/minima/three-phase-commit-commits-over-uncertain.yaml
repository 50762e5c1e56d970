# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: three-phase-commit/cascading-crash
seed: "1"
bug: commits-over-uncertain
property: AC1 agreement
digest: 00f2fec226b3ad54
plan: # the complete setup: nodes, operations and faults
  nodes: 4
  network: { latency: { constant: 5 ms }, links: [{ from: n1, to: [n3, n4], types: [PreCommit], latency: { constant: 20 ms } }] }
  clocks: true
  script:
    - { at: 10 ms, client: c1, request: begin, args: { no: [] }, target: n1 }
  faults:
    - { at: 40 ms, do: crash, target: n1 }
    - { at: 140 ms, do: crash, target: n2 }
  until: 4 s
