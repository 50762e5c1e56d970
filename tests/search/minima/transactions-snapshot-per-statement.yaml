# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: transactions/snapshot
seed: 1/1
bug: snapshot-per-statement
property: strong-snapshot-isolation
digest: d4190ac2dae01565
plan: # all that there is and happens
  nodes: 1
  options: { concurrency: snapshot }
  clocks: true
  script:
    - { at: 0, client: c2, request: txn, args: [[r, x, null], [append, x, 1]] }
    - { at: 0, client: c1, request: txn, args: [[r, x, null], [append, x, 2]] }
  until: 6 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency c2>n1 request:txn#1: 0 # the 1st request:txn from c2 to n1 takes the shortest time
  node.think n1#5: 0 # the 5th think of n1 is the lowest
