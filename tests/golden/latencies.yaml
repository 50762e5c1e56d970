# yaml-language-server: $schema=../../docs/schema/scenario.schema.json
# Uses every kind of distribution, to check that the engine's ln, exp and pow give the same results everywhere.
name: golden/latencies
summary: Raft over links of every kind of latency.
protocol: raft
nodes: 5
until: 3s
network:
  latency: { exponential: { mean: 4ms, min: 500us }, max: 50ms }
  loss: 0.02
  duplicate: 0.02
  corrupt: 0.01
  links:
    - { from: n1, latency: { normal: { mean: 5ms, deviation: 2ms, min: 100us } } }
    - { from: n2, latency: { logNormal: { median: 3ms, sigma: 0.8 }, max: 80ms } }
    - { from: n3, latency: { pareto: { min: 1ms, alpha: 2.5 }, max: 100ms } }
    - { from: n4, latency: { empirical: [[0, 1ms], [0.5, 3ms], [0.99, 20ms], [1, 90ms]] } }
    - from: n5
      latency:
        mixture:
          - { weight: 9, of: { uniform: [1ms, 4ms] } }
          - { weight: 1, of: { pareto: { min: 5ms, alpha: 1.3 }, max: 200ms } }
clocks: { offsetMax: 200ms, driftPpmMax: 500 }
disk: { syncLatency: { logNormal: { median: 1ms, sigma: 0.5 } }, torn: 0.3 }
clients:
  count: 3
  keys: 2
  rate: 40
  retry: true
  operations: [{ request: read, weight: 2 }, { request: write, weight: 2 }, { request: append }]
faults:
  - { do: crash, whom: leader, at: 800ms, for: 400ms }
  - { do: pause, whom: { random: 1 }, at: 1500ms, for: 200ms }
  - { do: clock, whom: n2, driftPpm: 20000, at: 1s, for: 1s }
  - { do: slow, whom: n4, processing: { exponential: { mean: 2ms } }, at: 2s, for: 400ms }
