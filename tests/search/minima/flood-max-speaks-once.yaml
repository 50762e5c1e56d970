# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: flood-max/optimised
seed: 1/1
bug: speaks-once
property: the maximum leads
digest: 69964371b88ac625
plan: # all that there is and happens
  nodes: 3
  options: { topology: line, identities: [9, 1, 2, 3, 4, 8], variant: optimised }
  clocks: true
  until: 1 s
others: dull # where chance decides, nothing interesting happens
