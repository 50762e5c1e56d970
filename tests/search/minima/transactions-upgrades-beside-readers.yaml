# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: transactions/two-phase-locking
seed: 1/3
bug: upgrades-beside-readers
property: no conflicting locks
digest: 13ccd31728d25216
plan: # all that there is and happens
  nodes: 1
  clocks: true
  script:
    - { at: 0, client: c5, request: txn, args: [[r, x, null], [append, x, 1]] }
    - { at: 0, client: c6, request: txn, args: [[append, x, 2]] }
    - { at: 0, client: c1, request: txn, args: [[r, x, null]] }
  until: 6 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.latency c5>n1 request:txn#1: 0 # the 1st request:txn from c5 to n1 takes the shortest time
  node.think n1#3: 0 # the 3rd think of n1 is the lowest
  node.think n1#5: 0 # the 5th think of n1 is the lowest
