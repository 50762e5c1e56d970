# Stuck: the survivors keep adding n1 to the tables of each other.
name: leaves-no-tombstone
summary: A member stays down.
protocol: ../protocol.ts
bug: leaves-no-tombstone
nodes: 5
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: n1, at: 1s }
