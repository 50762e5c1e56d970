package raft

import (
	"sync"
	"testing"
	"time"
)

const (
	patience     = 10 * time.Second
	pollInterval = 20 * time.Millisecond
)

// A cluster fails its test if two servers apply different commands at one index.
type cluster struct {
	t       *testing.T
	network *Network
	mu      sync.Mutex
	// A server is nil while it is down.
	servers     []*Raft
	disks       []*Disk
	isConnected []bool
	commands    map[int]int
	// The highest index that each server has applied.
	lastApplied []int
	appliers    sync.WaitGroup
}

func newCluster(t *testing.T, size int) *cluster {
	c := &cluster{t: t, network: NewNetwork(), commands: map[int]int{}}
	c.servers, c.disks = make([]*Raft, size), make([]*Disk, size)
	c.isConnected, c.lastApplied = make([]bool, size), make([]int, size)
	for id := range size {
		c.disks[id] = &Disk{}
		c.restart(id)
	}
	t.Cleanup(func() {
		for id := range size {
			c.crash(id)
		}
		c.appliers.Wait()
	})
	return c
}

func (c *cluster) setConnected(isConnected bool, ids ...int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		c.isConnected[id] = isConnected
		c.network.SetConnected(id, isConnected)
	}
}

func (c *cluster) crash(id int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.servers[id] != nil {
		c.network.Serve(id, nil)
		c.disks[id], c.servers[id] = c.servers[id].Kill(), nil
	}
}

func (c *cluster) restart(id int) {
	c.crash(id)
	c.setConnected(true, id)
	applied := make(chan Applied)
	c.appliers.Add(1)
	go c.checkApplied(id, applied)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.servers[id] = Start(c.network, id, len(c.servers), c.disks[id], applied)
}

func (c *cluster) checkApplied(id int, applied <-chan Applied) {
	defer c.appliers.Done()
	for entry := range applied {
		c.mu.Lock()
		if command, isKnown := c.commands[entry.Index]; isKnown && command != entry.Command {
			c.t.Errorf("server %d applied %d at index %d, but another applied %d", id, entry.Command, entry.Index, command)
		}
		c.commands[entry.Index] = entry.Command
		c.lastApplied[id] = max(c.lastApplied[id], entry.Index)
		c.mu.Unlock()
	}
}

// Returns the connected leader with the highest term, or nil.
func (c *cluster) leader() (newest *Raft) {
	c.mu.Lock()
	defer c.mu.Unlock()
	byTerm, highest := map[int]int{}, 0
	for id, server := range c.servers {
		if server == nil || !c.isConnected[id] {
			continue
		}
		if term, isLeader := server.State(); isLeader {
			if other, isTaken := byTerm[term]; isTaken {
				c.t.Errorf("servers %d and %d both lead in term %d", other, id, term)
			}
			byTerm[term] = id
			if term > highest {
				newest, highest = server, term
			}
		}
	}
	return newest
}

func (c *cluster) awaitLeader() (leader *Raft) {
	if !eventually(patience, func() bool { leader = c.leader(); return leader != nil }) {
		c.t.Fatal("no leader was elected")
	}
	return leader
}

// Returns the number of servers that have applied the command at this index.
func (c *cluster) replicas(index, command int) (count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, last := range c.lastApplied {
		if last >= index && c.commands[index] == command {
			count++
		}
	}
	return count
}

// Proposes a command until this many servers have applied it.
func (c *cluster) agree(command, replicas int) {
	isAgreed := eventually(patience, func() bool {
		leader := c.leader()
		if leader == nil {
			return false
		}
		index, isLeader := leader.Propose(command)
		return isLeader && eventually(time.Second, func() bool { return c.replicas(index, command) >= replicas })
	})
	if !isAgreed {
		c.t.Errorf("command %d did not reach %d servers", command, replicas)
	}
}

func eventually(limit time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(pollInterval) {
		if holds() {
			return true
		}
	}
	return false
}
