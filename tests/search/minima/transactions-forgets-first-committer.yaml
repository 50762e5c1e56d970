# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: transactions/snapshot
seed: 1/2
bug: forgets-first-committer
property: strong-snapshot-isolation
digest: 13ca16124729b134
plan: # all that there is and happens
  nodes: 1
  options: { concurrency: snapshot }
  clocks: true
  script:
    - { at: 0, client: c5, request: txn, args: [[append, x, 1], [append, x, 2]] }
    - { at: 0, client: c6, request: txn, args: [[append, x, 3]] }
    - { at: 0, client: c5, request: txn, args: [[r, x, null]] }
    - { at: 0, client: c6, request: txn, args: [[r, x, null]] }
  until: 6 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency c5>n1 request:txn#1: 0.9 # the 1st request:txn from c5 to n1 takes longer than 90 % of them
