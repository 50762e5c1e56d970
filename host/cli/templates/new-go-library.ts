import { goPackageFiles } from '../../programs/index.js';
import { libraryScenario } from './new-library.js';

/** Returns the files of a small Raft library in Go and its adapter, by name. docs/guides/libraries.md shows them. */
export function newGoLibraryFiles(name: string): Readonly<Record<string, string>> {
  return {
    'raft/raft.go': LIBRARY,
    'main.go': ADAPTER,
    'go.mod': 'module example\n\ngo 1.25\n',
    'scenario.yaml': libraryScenario(name, '.'),
    'README.md': readmeFile(name),
    ...Object.fromEntries(goPackageFiles().map(([file, text]) => [`splitbrain/${file}`, text])),
  };
}

const LIBRARY = `// Package raft is a small Raft, after Figure 2 of the paper.
package raft

import (
	"errors"
	"math/rand"
	"slices"
	"sync"
	"time"
)

// Config has the transport, the store and the state machine, which the library's user supplies.
type Config[Command any] struct {
	ID    string
	Peers []string
	Saved []Record[Command]
	// Save returns once the record is durable.
	Save func(Record[Command])
	// Call returns false if no reply has arrived.
	Call  func(peer, method string, args, reply any) bool
	Apply func(index int, command Command) any
}

type Entry[Command any] struct {
	Term    int
	Command Command
}

// A Record has the term, the vote, and the entries after the first Kept.
type Record[Command any] struct {
	Term, Kept int
	VotedFor   string
	Entries    []Entry[Command]
}

type VoteArgs struct{ Term, LastIndex, LastTerm int }

type AppendArgs[Command any] struct {
	Term, PrevIndex, PrevTerm, Commit int
	Entries                           []Entry[Command]
}

type Reply struct {
	Term int
	OK   bool
}

var ErrNotLeader = errors.New("not the leader")

type Raft[Command any] struct {
	Config[Command]
	mu                     sync.Mutex
	role, leader, votedFor string
	term, commitIndex      int
	log                    []Entry[Command] // The first entry is a placeholder.
	electionDeadline       time.Time
	nextIndex, matchIndex  map[string]int
	waiters                map[int]chan any
}

func Start[Command any](config Config[Command]) *Raft[Command] {
	r := &Raft[Command]{Config: config, role: "follower", log: make([]Entry[Command], 1), waiters: map[int]chan any{}}
	for _, record := range config.Saved {
		r.term, r.votedFor = record.Term, record.VotedFor
		r.log = append(r.log[:min(record.Kept, len(r.log))], record.Entries...)
	}
	r.postponeElection()
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			r.tick()
		}
	}()
	return r
}

func (r *Raft[Command]) Status() (role string, term int, leader string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.role, r.term, r.leader
}

func (r *Raft[Command]) record(kept int) Record[Command] {
	return Record[Command]{r.term, kept, r.votedFor, slices.Clone(r.log[kept:])}
}

func (r *Raft[Command]) postponeElection() {
	r.electionDeadline = time.Now().Add(time.Duration(200+rand.Intn(300)) * time.Millisecond)
}

func (r *Raft[Command]) isMajority(count int) bool { return 2*count > len(r.Peers)+1 }

// isCurrent adopts a later term, and returns false for an earlier one.
func (r *Raft[Command]) isCurrent(term int) bool {
	if term > r.term {
		r.role, r.leader, r.term, r.votedFor = "follower", "", term, ""
		for index, waiter := range r.waiters {
			close(waiter)
			delete(r.waiters, index)
		}
	}
	return term == r.term
}

func (r *Raft[Command]) tick() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role == "leader" {
		r.replicate()
	} else if time.Now().After(r.electionDeadline) {
		r.startElection()
	}
}

func (r *Raft[Command]) startElection() {
	r.role, r.leader, r.term, r.votedFor = "candidate", "", r.term+1, r.ID
	r.postponeElection()
	r.Save(r.record(len(r.log)))
	votes := 1
	for _, peer := range r.Peers {
		go r.askForVote(peer, VoteArgs{r.term, len(r.log) - 1, r.log[len(r.log)-1].Term}, &votes)
	}
}

func (r *Raft[Command]) askForVote(peer string, args VoteArgs, votes *int) {
	var reply Reply
	if !r.Call(peer, "RequestVote", args, &reply) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isCurrent(reply.Term) || args.Term != r.term || r.role != "candidate" || !reply.OK {
		return
	}
	if *votes++; r.isMajority(*votes) {
		r.role, r.leader = "leader", r.ID
		r.nextIndex, r.matchIndex = map[string]int{}, map[string]int{}
		for _, peer := range r.Peers {
			r.nextIndex[peer] = len(r.log)
		}
		r.replicate()
	}
}

func (r *Raft[Command]) RequestVote(from string, args VoteArgs) Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isCurrent(args.Term) || r.votedFor != "" && r.votedFor != from {
		return Reply{r.term, false}
	}
	lastTerm := r.log[len(r.log)-1].Term
	if args.LastTerm >= lastTerm {
		r.votedFor = from
		r.postponeElection()
		r.Save(r.record(len(r.log)))
		return Reply{r.term, true}
	}
	return Reply{r.term, false}
}

// Submit returns the result of a command, once it has been applied.
func (r *Raft[Command]) Submit(command Command) (any, error) {
	r.mu.Lock()
	if r.role != "leader" {
		r.mu.Unlock()
		return nil, ErrNotLeader
	}
	waiter := make(chan any, 1)
	r.waiters[len(r.log)] = waiter
	r.log = append(r.log, Entry[Command]{r.term, command})
	r.Save(r.record(len(r.log) - 1))
	r.replicate()
	r.mu.Unlock()
	if result, isApplied := <-waiter; isApplied {
		return result, nil
	}
	return nil, errors.New("leadership was lost")
}

func (r *Raft[Command]) replicate() {
	for _, peer := range r.Peers {
		next := r.nextIndex[peer]
		go r.sendEntries(peer, AppendArgs[Command]{r.term, next - 1, r.log[next-1].Term, r.commitIndex, slices.Clone(r.log[next:])})
	}
}

func (r *Raft[Command]) sendEntries(peer string, args AppendArgs[Command]) {
	var reply Reply
	if !r.Call(peer, "AppendEntries", args, &reply) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isCurrent(reply.Term) || args.Term != r.term {
		return
	}
	if !reply.OK {
		r.nextIndex[peer] = r.matchIndex[peer] + 1
		return
	}
	index := max(r.matchIndex[peer], args.PrevIndex+len(args.Entries))
	r.matchIndex[peer], r.nextIndex[peer] = index, index+1
	copies := 1
	for _, matched := range r.matchIndex {
		if matched >= index {
			copies++
		}
	}
	if r.isMajority(copies) && r.log[index].Term == r.term {
		r.commit(index)
	}
}

func (r *Raft[Command]) AppendEntries(from string, args AppendArgs[Command]) Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isCurrent(args.Term) {
		return Reply{r.term, false}
	}
	r.role, r.leader = "follower", from
	r.postponeElection()
	if args.PrevIndex >= len(r.log) || r.log[args.PrevIndex].Term != args.PrevTerm {
		return Reply{r.term, false}
	}
	for i, entry := range args.Entries {
		if index := args.PrevIndex + 1 + i; index == len(r.log) || r.log[index].Term != entry.Term {
			r.log = append(r.log[:index], args.Entries[i:]...)
			r.Save(r.record(index))
			break
		}
	}
	r.commit(min(args.Commit, args.PrevIndex+len(args.Entries)))
	return Reply{r.term, true}
}

func (r *Raft[Command]) commit(lastIndex int) {
	for r.commitIndex < lastIndex {
		r.commitIndex++
		result := r.Apply(r.commitIndex, r.log[r.commitIndex].Command)
		if waiter := r.waiters[r.commitIndex]; waiter != nil {
			waiter <- result
			delete(r.waiters, r.commitIndex)
		}
	}
}
`;

const ADAPTER = `package main

import (
	"math/rand"
	"time"

	"example/raft"
	"example/splitbrain"
)

// A command without a value is a read. The id lets the checks tell two reads apart.
type command struct {
	ID    int
	Key   string
	Value any \`json:",omitempty"\`
}

func main() {
	data := map[string]any{}
	node := raft.Start(raft.Config[command]{
		ID:    splitbrain.ID(),
		Peers: splitbrain.Peers(),
		Saved: load(),
		Save:  func(record raft.Record[command]) { check(splitbrain.Storage.Append(record)) },
		Call: func(peer, method string, args, reply any) bool {
			if candidacy, ok := args.(raft.VoteArgs); ok {
				splitbrain.Voted(uint64(candidacy.Term), splitbrain.ID())
			}
			answer, err := splitbrain.Request(peer, method, args, time.Second)
			answer.Decode(reply)
			return err == nil
		},
		Apply: func(index int, c command) any {
			splitbrain.Applied(uint64(index), c)
			if c.Value == nil {
				return data[c.Key]
			}
			data[c.Key] = c.Value
			return nil
		},
	})
	splitbrain.OnMessage(func(m splitbrain.Message) {
		switch m.Type {
		case "RequestVote":
			answer(m, node.RequestVote)
		case "AppendEntries":
			answer(m, node.AppendEntries)
		}
	})
	splitbrain.ExposeRole(func() (string, uint64) {
		role, term, _ := node.Status()
		return role, uint64(term)
	})
	submit := func(_ splitbrain.Call, c command) (any, error) {
		c.ID = rand.Intn(1000)
		result, err := node.Submit(c)
		if err == raft.ErrNotLeader {
			_, _, leader := node.Status()
			return nil, splitbrain.Redirect(leader)
		}
		return result, err
	}
	splitbrain.Handle("read", submit)
	splitbrain.Handle("write", submit)
	splitbrain.Serve()
}

func answer[Args any](m splitbrain.Message, method func(string, Args) raft.Reply) {
	var args Args
	m.Decode(&args)
	reply := method(m.From, args)
	if m.Type == "RequestVote" && reply.OK {
		splitbrain.Voted(uint64(reply.Term), m.From)
	}
	m.Reply(reply)
}

func load() []raft.Record[command] {
	stored, err := splitbrain.Storage.Records()
	check(err)
	records := make([]raft.Record[command], len(stored))
	for i, data := range stored {
		data.Decode(&records[i])
	}
	return records
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
`;

function readmeFile(name: string): string {
  return `# ${name}

A small Raft library in Go with a bug, and the adapter that connects it to splitbrain.

    npx splitbrain fuzz ${name}/scenario.yaml

| File | Contents |
| --- | --- |
| \`raft/raft.go\` | the library, which knows nothing of splitbrain; replace it with yours |
| \`main.go\` | the program of each node: it gives the library a transport, a store and a state machine |
| \`scenario.yaml\` | the nodes, the workload and the checks |
| \`splitbrain/\` | a copy of splitbrain's Go package |

A node votes for a candidate whose log is shorter than its own. To fix the bug, let \`RequestVote\` require
\`args.LastTerm > lastTerm || args.LastTerm == lastTerm && args.LastIndex >= len(r.log)-1\`.

A new leader appends no empty entry, so it commits earlier entries only with the next request. Fuzzing the fixed library
may therefore warn that a node does not catch up while the log is idle.
`;
}
