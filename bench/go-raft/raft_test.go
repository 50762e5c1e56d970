package raft

import (
	"math/rand"
	"sync"
	"testing"
	"time"
)

func TestElection(t *testing.T) {
	c := newCluster(t, 3)
	first := c.awaitLeader()
	c.setConnected(false, first.id)
	second := c.awaitLeader()
	c.setConnected(false, second.id)
	if eventually(time.Second, func() bool { return c.leader() != nil }) {
		t.Fatal("a single server has become the leader")
	}
	c.setConnected(true, first.id, second.id)
	c.agree(1, 3)
}

func TestAgreement(t *testing.T) {
	c := newCluster(t, 3)
	for command := 1; command <= 20; command++ {
		c.agree(command, 3)
	}
}

func TestMinorityCommitsNothing(t *testing.T) {
	c := newCluster(t, 5)
	c.agree(1, 5)
	leader := c.awaitLeader()
	majority := []int{(leader.id + 1) % 5, (leader.id + 2) % 5, (leader.id + 3) % 5}
	c.setConnected(false, majority...)
	index, _ := leader.Propose(2)
	if eventually(time.Second, func() bool { return c.replicas(index, 2) > 0 }) {
		t.Fatal("two of five servers have committed a command")
	}
	c.setConnected(true, majority...)
	c.agree(3, 5)
}

func TestDivergentLogIsReplaced(t *testing.T) {
	c := newCluster(t, 5)
	c.agree(1, 5)
	deposed := c.awaitLeader()
	c.setConnected(false, deposed.id)
	for command := 100; command < 150; command++ {
		deposed.Propose(command)
	}
	for command := 200; command < 250; command++ {
		c.agree(command, 1)
	}
	c.setConnected(true, deposed.id)
	c.agree(2, 5)
}

func TestRestartKeepsLog(t *testing.T) {
	c := newCluster(t, 3)
	for command := 1; command <= 4; command++ {
		c.agree(command, 3)
		for id := range 3 {
			c.restart(id)
		}
	}
	c.agree(5, 3)
}

func TestConcurrentClientsOnUnreliableNetwork(t *testing.T) {
	c := newCluster(t, 5)
	c.network.SetUnreliable(true)
	var clients sync.WaitGroup
	for client := range 5 {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for i := range 50 {
				c.agree(100*client+i, 1)
			}
		}()
	}
	clients.Wait()
	c.agree(1000, 5)
}

// Leaders fail with entries that are only partly replicated, as in Figure 8 of the paper.
func TestChurn(t *testing.T) {
	c := newCluster(t, 5)
	c.network.SetUnreliable(true)
	for round := range 20 {
		leader := c.awaitLeader()
		for i := range 10 {
			leader.Propose(100*round + i)
			time.Sleep(randomDuration(delayMax))
		}
		c.restart(leader.id)
		c.restart(rand.Intn(5))
	}
	c.agree(10_000, 5)
}
