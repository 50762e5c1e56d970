name: calm
summary: The expected violation does not occur.
protocol: raft
nodes: 3
until: 300ms
expects: { violation: Election Safety }
