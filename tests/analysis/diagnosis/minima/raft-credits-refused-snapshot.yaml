# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: raft/bug-late-snapshot
seed: "1"
bug: credits-refused-snapshot
property: progress
digest: f7b0fdc93ca5ce5a
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  options: { snapshotAfter: 2, checkQuorum: false }
  nodeOptions: { n1: { electionTimeoutMsMin: 150, electionTimeoutMsMax: 150 }, n2: { electionTimeoutMsMin: 400, electionTimeoutMsMax: 400 }, n3: { electionTimeoutMsMin: 60000, electionTimeoutMsMax: 60000 } }
  clocks: true
  clients:
    count: 4
    operations: [{ request: write }]
    start: 3.1 s
    stop: 5.5 s
  script:
    - { at: 200 ms, client: c9, request: write, args: { key: x, value: 1 }, target: n1 }
  faults:
    - { at: 0, do: partition, shape: { isolate: n3 }, for: 700 ms }
    - { at: 700 ms, do: link, from: [n1, n2], to: n3, types: [InstallSnapshot, AppendEntries], rule: { latency: { constant: 300 ms } }, for: 1 s }
    - { at: 800 ms, do: pause, target: n1, for: 500 ms }
    - { at: 1.4 s, do: crash, target: n2 }
  survivable: true
  until: 6 s
