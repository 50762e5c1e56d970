# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: partitioned-log/bug-high-watermark
seed: "1"
bug: truncates-to-high-watermark
property: Acknowledged Records Survive
digest: 58ba3dadea23da01
plan: # the complete setup: nodes, operations and faults
  nodes: [ctrl, n1, n2]
  options: { partitions: 1, brokers: 2 }
  network: { latency: { uniform: [1 ms, 3 ms] } }
  clocks: true
  script:
    - { at: 0, client: c1, request: send, args: { key: x, value: first }, target: n1 }
  faults:
    - { at: 10 ms, do: crash, target: n2, for: 1 ms }
    - { at: 10 ms, do: crash, target: n1, for: 60 ms }
  until: 1.5 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.latency ctrl>n2 Metadata#4: 0 # the 4th Metadata from ctrl to n2 has the minimum latency
  net.latency n1>ctrl Heartbeat#2: 0 # the 2nd Heartbeat from n1 to ctrl has the minimum latency
