// A key-value store on hashicorp/raft, with the library's own TCP transport and Bolt store.
package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

var bug = os.Getenv("BUG")

// The state machine. A command is "key" for a read, or "key=value" for a write.
type table struct {
	values sync.Map
	last   raft.Log
}

func (t *table) Apply(entry *raft.Log) any {
	// Election Safety (Figure 3 of the Raft paper). A gap is the empty entry with which a new leader begins.
	if entry.Index > t.last.Index+1 && entry.Term <= t.last.Term {
		log.Panicf("a leader of term %d follows one of term %d", entry.Term, t.last.Term)
	}
	t.last = *entry
	key, value, isWrite := strings.Cut(string(entry.Data), "=")
	if isWrite {
		t.values.Store(key, value)
	}
	return t.get(key)
}

func (t *table) get(key string) any {
	value, _ := t.values.LoadOrStore(key, "null")
	return value
}

func (t *table) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (t *table) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func startRaft(state *table) *raft.Raft {
	name, config, snapshots := must(os.Hostname()), raft.DefaultConfig(), raft.NewInmemSnapshotStore()
	config.LocalID, config.LogLevel = raft.ServerID(name), "INFO"
	config.CommitTimeout = time.Second // Followers serve no reads, so they need not learn of commits soon.
	address := must(net.ResolveTCPAddr("tcp", name+":7000"))
	transport := must(raft.NewTCPTransport(":7000", address, 3, time.Second, os.Stderr))

	// Neither Bolt's first write nor the bootstrap is atomic, so the file gets its name only when it is complete.
	if _, err := os.Stat("raft.db"); err != nil {
		var members raft.Configuration
		for _, id := range strings.Split(os.Getenv("NODES"), ",") {
			server := raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id + ":7000")}
			members.Servers = append(members.Servers, server)
		}
		os.Remove("new.db")
		store := must(raftboltdb.NewBoltStore("new.db"))
		must(0, raft.BootstrapCluster(config, store, store, snapshots, transport, members))
		must(0, errors.Join(store.Close(), os.Rename("new.db", "raft.db")))
	}
	store := must(raftboltdb.NewBoltStore("raft.db"))
	var stable raft.StableStore = store
	if bug == "volatile-term" {
		stable = raft.NewInmemStore()
		stable.SetUint64([]byte("CurrentTerm"), 1) // as after the bootstrap
	}
	return must(raft.NewRaft(config, state, must(raft.NewLogCache(512, store)), stable, snapshots, transport))
}

func main() {
	state := &table{}
	node := startRaft(state)
	http.HandleFunc("/", func(reply http.ResponseWriter, request *http.Request) {
		command := request.URL.RawQuery
		if leader, _, _ := net.SplitHostPort(string(node.Leader())); leader == "" {
			http.Error(reply, "no leader", http.StatusServiceUnavailable)
		} else if node.State() != raft.Leader {
			http.Redirect(reply, request, "http://"+leader+":3000/?"+command, http.StatusTemporaryRedirect)
		} else if bug == "local-read" && request.Method == "GET" {
			fmt.Fprint(reply, state.get(command))
		} else if result := node.Apply([]byte(command), time.Second); result.Error() != nil {
			http.Error(reply, result.Error().Error(), http.StatusInternalServerError)
		} else {
			fmt.Fprint(reply, result.Response())
		}
	})
	log.Fatal(http.ListenAndServe(":3000", nil))
}
