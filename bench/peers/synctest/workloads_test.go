package peers

import (
	"context"
	"flag"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var seeds = flag.Uint64("seeds", 1, "the number of seeds")

func TestWorkload(t *testing.T) {
	t.Run("register", campaign(register(3, 50*time.Millisecond)))
	t.Run("busy", campaign(register(30, time.Millisecond)))
	t.Run("quiet", campaign(quiet))
}

// A workload runs one seed, and returns the number of delivered messages.
type workload func(t *testing.T, seed uint64) int64

func campaign(run workload) func(*testing.T) {
	return func(t *testing.T) {
		var delivered int64
		for seed := uint64(1); seed <= *seeds; seed++ {
			synctest.Test(t, func(t *testing.T) { delivered += run(t, seed) })
		}
		fmt.Println("delivered", delivered)
	}
}

func register(clients int, think time.Duration) workload {
	return func(t *testing.T, seed uint64) int64 {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		net := newNetwork[message](seed, nodes+clients)
		var disks [nodes]disk
		start := func(id int) {
			r := newReplica(net.endpoints[id], &disks[id])
			r.listen(func(from int, m message) {
				tagBefore := r.disk.tag
				r.handle(from, m)
				if r.disk.tag < tagBefore {
					t.Errorf("seed %d: the tag of node %d has decreased", seed, id)
				}
			})
		}
		for id := range nodes {
			start(id)
		}
		time.AfterFunc(2*time.Second, func() { net.endpoints[1].listen(nil) })
		time.AfterFunc(3*time.Second, func() { start(1) })
		time.AfterFunc(5*time.Second, func() { net.endpoints[2].isolated.Store(true) })
		time.AfterFunc(7*time.Second, func() { net.endpoints[2].isolated.Store(false) })

		var group sync.WaitGroup
		for _, e := range net.endpoints[nodes:] {
			group.Go(func() { runClient(ctx, e, think) })
		}
		group.Wait()
		return net.delivered.Load()
	}
}

func quiet(t *testing.T, seed uint64) int64 {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	net := newNetwork[int](seed, nodes)
	var group sync.WaitGroup
	for _, e := range net.endpoints {
		group.Go(func() { runHeartbeats(ctx, e) })
	}
	group.Wait()
	return net.delivered.Load()
}
