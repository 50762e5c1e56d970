# yaml-language-server: $schema=../../../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: lcr/random-placement
seed: "1"
bug: halts-before-relaying
property: everybody learns
digest: 1f4ff129037206b8
plan: # all that there is and happens
  nodes: 3
  clocks: true
  survivable: true
  until: 2 s
