# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: raft/bug-torn-snapshot
seed: "63"
bug: trusts-log-behind-snapshot
property: Log Matching
digest: 89c44dbee3c5d293
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  options: { snapshotAfter: 1 }
  nodeOptions: { n1: { electionTimeoutMsMin: 150, electionTimeoutMsMax: 150 }, n2: { electionTimeoutMsMin: 300, electionTimeoutMsMax: 300 }, n3: { electionTimeoutMsMin: 500, electionTimeoutMsMax: 500 } }
  network: { latency: { uniform: [1 ms, 5 ms] } }
  disk: { syncLatency: { uniform: [1 ms, 5 ms] }, torn: 1 }
  script:
    - { at: 500 ms, client: c1, request: write, args: { key: x, value: 1 }, target: n1 }
    - { at: 500 ms, client: c2, request: write, args: { key: x, value: 2 }, target: n1 }
  faults:
    - { at: 495 ms, do: partition, shape: { groups: [n1, [n2, n3]] }, for: 500 ms }
    - { do: crash, target: n1, when: { mark: truncated-log, node: n1 }, for: 10 ms }
  until: 3 s
