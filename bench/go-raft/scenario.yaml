name: go-raft
summary: The tests of a small Raft pass under every schedule.
nodes: 1
programs: go test .
until: 5m
