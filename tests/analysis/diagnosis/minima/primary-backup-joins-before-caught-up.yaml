# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: primary-backup/bug-early-join
seed: 1/2
bug: joins-before-caught-up
property: Acknowledged Writes Survive
digest: 7e560ab5f0a4b09c
plan: # the complete setup: nodes, operations and faults
  nodes: [n1, n2, w1]
  options: { witnesses: [w1] }
  nodeOptions: { n1: { electionTimeoutMsMin: 400, electionTimeoutMsMax: 400 }, n2: { electionTimeoutMsMin: 200, electionTimeoutMsMax: 200 }, w1: { failover: manual } }
  clocks: true
  script:
    - { at: 0, client: c2, request: write, args: { key: x, value: 1 }, target: n2 }
  faults:
    - { at: 0, do: link, from: n2, to: n1, types: [State], rule: { loss: 1 } }
    - { at: 100 ms, do: crash, target: n1, for: 100 ms }
    - { at: 300 ms, do: crash, target: n2 }
  until: 2 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.latency n1>n2 Grant#1: 0 # the 1st Grant from n1 to n2 has the minimum latency
  net.latency n1>w1 Claim#1: 0 # the 1st Claim from n1 to w1 has the minimum latency
  net.latency n2>c2 reply:redirect#4: 0.9 # the 4th reply:redirect from n2 to c2 is slower than 90% of samples
  net.latency n2>n1 Heartbeat#1: 0 # the 1st Heartbeat from n2 to n1 has the minimum latency
  net.latency w1>n1 Grant#1: 0 # the 1st Grant from w1 to n1 has the minimum latency
  net.latency w1>n1 Recorded#1: 0 # the 1st Recorded from w1 to n1 has the minimum latency
