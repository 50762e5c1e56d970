# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: partitioned-log/bug-high-watermark
seed: "1"
bug: truncates-to-high-watermark
property: Acknowledged Records Survive
digest: 96ae4c73312552f1
plan: # all that there is and happens
  nodes: [ctrl, n1, n2]
  options: { partitions: 1, brokers: 2 }
  network: { latency: { uniform: [1 ms, 3 ms] } }
  script:
    - { at: 0, client: c1, request: send, args: { key: x, value: first }, target: n1 }
  faults:
    - { at: 10 ms, do: crash, whom: n2, for: 1 ms }
    - { at: 10 ms, do: crash, whom: n1, for: 60 ms }
  until: 1.5 s
  clocks: true
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency ctrl>n2 Metadata#4: 0 # the 4th Metadata from ctrl to n2 takes the shortest time
  net.latency n1>ctrl Heartbeat#2: 0 # the 2nd Heartbeat from n1 to ctrl takes the shortest time
