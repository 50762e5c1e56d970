# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: multi-paxos/bug-forgotten-promise
seed: "2"
bug: forgets-promise
property: Agreement
digest: 18681328d46f5227
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  options: { checkQuorum: false }
  nodeOptions: { n1: { electionTimeoutMsMin: 150, electionTimeoutMsMax: 150 }, n2: { electionTimeoutMsMin: 60000, electionTimeoutMsMax: 60000 }, n3: { electionTimeoutMsMin: 300, electionTimeoutMsMax: 300 } }
  network: { latency: { uniform: [1 ms, 5 ms] } }
  script:
    - { at: 250 ms, client: c1, request: write, args: { key: x, value: 1 }, target: n1 }
    - { at: 600 ms, client: c2, request: write, args: { key: x, value: 2 }, target: n3 }
  faults:
    - { at: 200 ms, do: link, from: n1, to: n2, rule: { hold: true }, for: 365 ms }
    - { at: 200 ms, do: partition, shape: { groups: [n1, n3] } }
    - { at: 550 ms, do: crash, target: n2, for: 10 ms }
  until: 1 s
