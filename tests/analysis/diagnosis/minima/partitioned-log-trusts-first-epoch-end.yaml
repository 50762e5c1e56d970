# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: partitioned-log/bug-fast-leader-changes
seed: 1/2
bug: trusts-first-epoch-end
property: Log Matching
digest: 39d2724977484bd8
plan: # the complete setup: nodes, operations and faults
  nodes: [ctrl, n1, n2]
  options: { partitions: 1 }
  clocks: true
  script:
    - { at: 130 ms, client: c1, request: send, args: { key: x, value: only n1 }, target: n1 }
    - { at: 200 ms, client: c2, request: send, args: { key: x, value: only n2 }, target: n2 }
    - { at: 200 ms, client: c3, request: send, args: { key: x, value: next }, target: n1 }
  faults:
    - { at: 140 ms, do: crash, target: n1, for: 3 ms }
    - { at: 220 ms, do: crash, target: n2, for: 3 ms }
  until: 1 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.latency n1>n2 EpochEnd#1: 0.9 # the 1st EpochEnd from n1 to n2 is slower than 90% of samples
  net.latency n2>ctrl Heartbeat#6: 0 # the 6th Heartbeat from n2 to ctrl has the minimum latency
  net.latency n2>n1 EpochEnds#1: 0.9 # the 1st EpochEnds from n2 to n1 is slower than 90% of samples
