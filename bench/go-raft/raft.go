// Package raft is a small Raft in the style of a university lab: one mutex, a goroutine for each call, and loops that
// sleep. It follows Figure 2 of the Raft paper, and has no snapshots.
package raft

import (
	"slices"
	"sync"
	"time"
)

const (
	tick               = 10 * time.Millisecond
	heartbeatInterval  = 100 * time.Millisecond
	electionTimeoutMin = 300 * time.Millisecond
	nobody             = -1
)

type role int

const (
	follower role = iota
	candidate
	leader
)

type Entry struct{ Term, Command int }

// Applied is a committed command. The first has index 1.
type Applied struct{ Index, Command int }

// Disk holds the state that survives a crash.
type Disk struct{ data []byte }

type durable struct {
	CurrentTerm, VotedFor int
	Log                   []Entry
}

type Raft struct {
	mu        sync.Mutex
	committed *sync.Cond
	id        int
	peers     []Endpoint
	disk      *Disk
	durable
	role                  role
	commitIndex           int
	nextIndex, matchIndex []int
	// The time of a leader's next heartbeat, or of another server's next election.
	deadline time.Time
	isKilled bool
}

// Start starts one of `count` servers. It sends each committed command to `applied`, which it closes when it is killed.
func Start(network *Network, id, count int, disk *Disk, applied chan<- Applied) *Raft {
	r := &Raft{id: id, disk: disk}
	r.committed = sync.NewCond(&r.mu)
	for peer := range count {
		r.peers = append(r.peers, Endpoint{network, r, id, peer})
	}
	if disk.data == nil {
		r.durable = durable{VotedFor: nobody, Log: []Entry{{}}}
	} else {
		decode(disk.data, &r.durable)
	}
	r.delayElection()
	network.Serve(id, r)
	go r.tickUntilKilled()
	go r.applyUntilKilled(applied)
	return r
}

// Kill stops the server, and returns a copy of its disk.
func (r *Raft) Kill() *Disk {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isKilled = true
	r.committed.Broadcast()
	return &Disk{r.disk.data}
}

func (r *Raft) State() (term int, isLeader bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.CurrentTerm, r.role == leader
}

// Propose returns the index that the command will have if it is committed.
func (r *Raft) Propose(command int) (index int, isLeader bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role != leader {
		return 0, false
	}
	r.Log = append(r.Log, Entry{r.CurrentTerm, command})
	r.persist()
	r.replicate()
	return r.lastIndex(), true
}

func (r *Raft) tickUntilKilled() {
	for r.checkDeadline() {
		time.Sleep(tick)
	}
}

func (r *Raft) checkDeadline() (isAlive bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.isKilled || time.Now().Before(r.deadline):
	case r.role == leader:
		r.replicate()
	default:
		r.campaign()
	}
	return !r.isKilled
}

func (r *Raft) applyUntilKilled(applied chan<- Applied) {
	defer close(applied)
	for index := 1; ; index++ {
		r.mu.Lock()
		for index > r.commitIndex && !r.isKilled {
			r.committed.Wait()
		}
		if r.isKilled {
			r.mu.Unlock()
			return
		}
		command := r.Log[index].Command
		r.mu.Unlock()
		applied <- Applied{index, command}
	}
}

func (r *Raft) persist() { r.disk.data = encode(r.durable) }

func (r *Raft) lastIndex() int { return len(r.Log) - 1 }

func (r *Raft) isMajority(count int) bool { return 2*count > len(r.peers) }

func (r *Raft) delayElection() {
	r.deadline = time.Now().Add(electionTimeoutMin + randomDuration(electionTimeoutMin))
}

// Figure 2, rules for all servers.
func (r *Raft) observeTerm(term int) {
	if term <= r.CurrentTerm {
		return
	}
	if r.role == leader {
		r.delayElection()
	}
	r.CurrentTerm, r.VotedFor, r.role = term, nobody, follower
	r.persist()
}

type VoteArgs struct{ Term, Candidate, LastLogIndex, LastLogTerm int }

type VoteReply struct {
	Term      int
	IsGranted bool
}

func (r *Raft) campaign() {
	r.CurrentTerm, r.VotedFor, r.role = r.CurrentTerm+1, r.id, candidate
	r.persist()
	r.delayElection()
	args := VoteArgs{r.CurrentTerm, r.id, r.lastIndex(), r.Log[r.lastIndex()].Term}
	votes := 1
	for peer := range r.peers {
		if peer != r.id {
			go r.askForVote(peer, args, &votes)
		}
	}
}

func (r *Raft) askForVote(peer int, args VoteArgs, votes *int) {
	var reply VoteReply
	if !r.peers[peer].Call("RequestVote", &args, &reply) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if !reply.IsGranted || r.role != candidate || r.CurrentTerm != args.Term {
		return
	}
	*votes++
	if r.isMajority(*votes) {
		r.lead()
	}
}

func (r *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.CurrentTerm
	lastTerm := r.Log[r.lastIndex()].Term
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= r.lastIndex()
	mayVote := r.VotedFor == nobody || r.VotedFor == args.Candidate
	if args.Term == r.CurrentTerm && mayVote && isUpToDate {
		r.VotedFor, reply.IsGranted = args.Candidate, true
		r.persist()
		r.delayElection()
	}
}

type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type AppendReply struct {
	Term      int
	IsSuccess bool
	// After a mismatch, the index at which the leader should try again (section 5.3).
	RetryIndex int
}

func (r *Raft) lead() {
	r.role = leader
	r.nextIndex, r.matchIndex = make([]int, len(r.peers)), make([]int, len(r.peers))
	for peer := range r.peers {
		r.nextIndex[peer] = len(r.Log)
	}
	r.replicate()
}

func (r *Raft) replicate() {
	r.deadline = time.Now().Add(heartbeatInterval)
	for peer, next := range r.nextIndex {
		if peer != r.id {
			go r.sendEntries(peer, AppendArgs{r.CurrentTerm, next - 1, r.Log[next-1].Term, r.commitIndex, slices.Clone(r.Log[next:])})
		}
	}
}

func (r *Raft) sendEntries(peer int, args AppendArgs) {
	var reply AppendReply
	if !r.peers[peer].Call("AppendEntries", &args, &reply) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if r.CurrentTerm != args.Term {
		return
	}
	if reply.IsSuccess {
		r.matchIndex[peer] = max(r.matchIndex[peer], args.PrevLogIndex+len(args.Entries))
		r.advanceCommitIndex()
	}
	r.nextIndex[peer] = max(r.matchIndex[peer]+1, reply.RetryIndex)
}

// A leader counts replicas only for entries of its own term (section 5.4.2).
func (r *Raft) advanceCommitIndex() {
	r.matchIndex[r.id] = r.lastIndex()
	sorted := slices.Clone(r.matchIndex)
	slices.Sort(sorted)
	if index := sorted[(len(sorted)-1)/2]; r.Log[index].Term == r.CurrentTerm {
		r.commit(index)
	}
}

func (r *Raft) commit(index int) {
	if index > r.commitIndex {
		r.commitIndex = index
		r.committed.Broadcast()
	}
}

func (r *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.CurrentTerm
	if args.Term < r.CurrentTerm {
		return
	}
	r.role = follower
	r.delayElection()
	if args.PrevLogIndex > r.lastIndex() {
		reply.RetryIndex = len(r.Log)
		return
	}
	if term := r.Log[args.PrevLogIndex].Term; term != args.PrevLogTerm {
		reply.RetryIndex = slices.IndexFunc(r.Log, func(entry Entry) bool { return entry.Term == term })
		return
	}
	for i, entry := range args.Entries {
		if index := args.PrevLogIndex + 1 + i; index > r.lastIndex() || r.Log[index].Term != entry.Term {
			r.Log = append(r.Log[:index], args.Entries[i:]...)
			r.persist()
			break
		}
	}
	r.commit(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	reply.IsSuccess = true
}
