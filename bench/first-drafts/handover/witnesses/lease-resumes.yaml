name: lease-resumes
summary: TakeOver arrives after n1 has given up, and n1 then hears nothing from its peers.
protocol: ../protocol.ts
bug: lease-resumes
nodes: 3
until: 1500ms
network: { latency: 1ms }
script:
  - { at: 600ms, client: c1, request: transfer, args: { to: n1 } }
  - { at: 1000ms, client: c1, request: transfer, args: { to: n2 }, target: n1 }
  - { at: 1210ms, client: c2, request: write, args: { key: x, value: 1 }, target: n2 }
  - { at: 1220ms, client: c3, request: read, args: { key: x }, target: n1 }
  - { at: 1400ms, client: c2, request: read, args: { key: x }, target: n2 }
faults:
  - { do: link, from: n1, to: n2, types: [TakeOver], rule: { latency: 200ms }, at: 900ms, for: 200ms }
  - { do: link, from: [n2, n3], to: n1, rule: { loss: 1 }, at: 1200ms, for: 100ms }
check: { consistency: linearizable, model: kv, leaveOut: [transfer] }
