package peers

import (
	"context"
	"time"
)

const (
	requestTimeout = 200 * time.Millisecond
	repliesMax     = 4
)

type kind int

const (
	read kind = iota
	write
	reply
	query
	state
	store
	stored
)

type tagged struct {
	// A tag is a counter times four, plus the index of the writer.
	tag   int
	value int
}

type message struct {
	kind kind
	id   int
	tagged
}

// A disk is the part of a node that survives a crash.
type disk struct {
	tagged
	operations int
}

func (d *disk) adopt(other tagged) {
	if other.tag > d.tag {
		d.tagged = other
	}
}

type operation struct {
	client  int
	request message
	storing bool
	result  int
}

// A replica is a node of the register of ../splitbrain/abd.ts.
type replica struct {
	*endpoint[message]
	disk *disk
	open map[int]*operation
}

func newReplica(e *endpoint[message], d *disk) *replica {
	return &replica{e, d, map[int]*operation{}}
}

func (r *replica) handle(from int, m message) {
	switch m.kind {
	case read, write:
		r.disk.operations++
		r.open[r.disk.operations] = &operation{client: from, request: m}
		r.broadcast(message{kind: query, id: r.disk.operations})
	case query:
		r.send(from, message{state, m.id, r.disk.tagged})
	case state:
		op := r.open[m.id]
		if op == nil || op.storing {
			return
		}
		r.disk.adopt(m.tagged)
		if op.request.kind == read {
			op.result = r.disk.value
		} else {
			r.disk.adopt(tagged{(r.disk.tag | 3) + 1 + r.id, op.request.value})
		}
		op.storing = true
		r.broadcast(message{store, m.id, r.disk.tagged})
	case store:
		r.disk.adopt(m.tagged)
		r.send(from, message{kind: stored, id: m.id})
	case stored:
		if op := r.open[m.id]; op != nil {
			delete(r.open, m.id)
			r.send(op.client, message{reply, op.request.id, tagged{value: op.result}})
		}
	}
}

// runClient sends reads and writes to random nodes until ctx ends. Its pauses have the mean think.
func runClient(ctx context.Context, e *endpoint[message], think time.Duration) {
	replies := make(chan message, repliesMax)
	e.listen(func(_ int, m message) {
		select {
		case replies <- m:
		default: // The client has stopped reading.
		}
	})
	for id := 1; ; id++ {
		select {
		case <-time.After(time.Duration(e.random.ExpFloat64() * float64(think))):
		case <-ctx.Done():
			return
		}
		request := message{kind: read, id: id}
		if e.random.IntN(2) == 0 {
			request = message{write, id, tagged{value: e.id*1_000_000 + id}}
		}
		e.send(e.random.IntN(nodes), request)
		awaitReply(ctx, replies, id)
	}
}

func awaitReply(ctx context.Context, replies <-chan message, id int) {
	timeout := time.After(requestTimeout)
	for {
		select {
		case m := <-replies:
			if m.id == id {
				return
			}
		case <-timeout:
			return
		case <-ctx.Done():
			return
		}
	}
}
