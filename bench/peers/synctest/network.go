// Package peers has the workloads of ../splitbrain as Go programs, for testing/synctest.
package peers

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// The nodes are the first endpoints of a network, and the clients follow them.
	nodes      = 3
	loss       = 0.01
	latencyMin = time.Millisecond
	latencyMax = 10 * time.Millisecond
)

// A network delivers each message in a goroutine of its own, as an RPC server does.
type network[M any] struct {
	endpoints []*endpoint[M]
	delivered atomic.Int64
}

type endpoint[M any] struct {
	network *network[M]
	id      int
	// Only the endpoint's handler, or else only its own goroutine, uses the generator.
	random *rand.Rand
	// An isolated node reaches only the clients.
	isolated atomic.Bool
	// The mutex guards handler, and lets one call of it run at a time.
	mu      sync.Mutex
	handler func(from int, message M)
}

func newNetwork[M any](seed uint64, size int) *network[M] {
	n := &network[M]{}
	for id := range size {
		n.endpoints = append(n.endpoints, &endpoint[M]{
			network: n,
			id:      id,
			random:  rand.New(rand.NewPCG(seed, uint64(id))),
		})
	}
	return n
}

// listen sets the handler of messages. Without one, the endpoint is down.
func (e *endpoint[M]) listen(handler func(from int, message M)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.handler = handler
}

func (e *endpoint[M]) partitionedFrom(other *endpoint[M]) bool {
	return e.id < nodes && other.id < nodes && e.isolated.Load() != other.isolated.Load()
}

// send loses the message if its link is partitioned when it leaves or arrives.
func (e *endpoint[M]) send(to int, message M) {
	receiver := e.network.endpoints[to]
	if e.partitionedFrom(receiver) || e.random.Float64() < loss {
		return
	}
	latency := latencyMin + time.Duration(e.random.Int64N(int64(latencyMax-latencyMin)))
	time.AfterFunc(latency, func() {
		receiver.mu.Lock()
		defer receiver.mu.Unlock()
		if receiver.handler != nil && !e.partitionedFrom(receiver) {
			e.network.delivered.Add(1)
			receiver.handler(e.id, message)
		}
	})
}

// broadcast sends the message to the other nodes.
func (e *endpoint[M]) broadcast(message M) {
	for peer := range nodes {
		if peer != e.id {
			e.send(peer, message)
		}
	}
}
