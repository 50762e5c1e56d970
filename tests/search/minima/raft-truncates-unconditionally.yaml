# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: raft/bug-late-append
seed: 1/3
bug: truncates-unconditionally
property: Leader Completeness
digest: 95e214fe59512a19
plan: # all that there is and happens
  nodes: 3
  options: { checkQuorum: false }
  nodeOptions: { n1: { electionTimeoutMsMin: 150, electionTimeoutMsMax: 150 }, n2: { electionTimeoutMsMin: 400, electionTimeoutMsMax: 400 }, n3: { electionTimeoutMsMin: 60000, electionTimeoutMsMax: 60000 } }
  clocks: true
  script:
    - { at: 320 ms, client: c1, request: write, args: { key: x, value: 1 }, target: n1 }
  faults:
    - { at: 200 ms, do: partition, shape: { groups: [[n3], [n1, n2]] }, for: 300 ms }
    - { at: 290 ms, do: link, from: n1, to: n2, rule: { latency: { constant: 60 ms } }, for: 30 ms }
    - { at: 400 ms, do: partition, shape: { groups: [[n1], [n2, n3]] }, name: gone }
  until: 1.5 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency n1>n3 RequestVote#1: 0 # the 1st RequestVote from n1 to n3 takes the shortest time
  net.latency n2>n3 RequestVote#1: 0 # the 1st RequestVote from n2 to n3 takes the shortest time
  net.latency n3>n1 RequestVoteReply#1: 0 # the 1st RequestVoteReply from n3 to n1 takes the shortest time
  net.latency n3>n2 RequestVoteReply#1: 0 # the 1st RequestVoteReply from n3 to n2 takes the shortest time
