# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: primary-backup/bug-stale-primary
seed: "1"
bug: ignores-epochs
property: Acknowledged Writes Survive
digest: f63b25803cb0a361
plan: # all that there is and happens
  nodes: 3
  nodeOptions: { n1: { failover: manual }, n2: { electionTimeoutMsMin: 200, electionTimeoutMsMax: 200 }, n3: { failover: manual } }
  clocks: true
  script:
    - { at: 0, client: c1, request: write, args: { key: x, value: 1 }, target: n1 }
  faults:
    - { at: 1 ms, do: link, from: n1, to: [n2, n3], rule: { loss: 1 }, for: 200 ms }
    - { at: 0, do: link, from: [n2, n3], to: n1, types: [Claim, Record, Heartbeat, Copy, State], rule: { loss: 1 } }
  until: 1.5 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency n1>n2 Copy#1: 0 # the 1st Copy from n1 to n2 takes the shortest time
  net.latency n1>n3 Copy#1: 0 # the 1st Copy from n1 to n3 takes the shortest time
