# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: bully/returning-coordinator
seed: 1/3
bug: halts-nobody
property: one coordinator
digest: 2dc9088339a4b4df
plan: # all that there is and happens
  nodes: 5
  options: { repairedAfterMs: 2500 }
  clocks: true
  faults:
    - { at: 0, do: crash, whom: n5, for: 200 ms }
  until: 6 s
others: dull # where chance decides, nothing interesting happens
