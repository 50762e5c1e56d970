package splitbrain

// The connection between the hooks for libraries and the simulator.
//
// The course of a run depends on the addresses in its module. The linker must therefore be able to drop all code of the
// hooks from a program that does not call them: splitbrain.go never refers to them, and they add no imports of packages
// that need initializing, and no variables that do.

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
)

const (
	lengthBytes = 4
	readBytes   = 4096
)

// A frame is a list of byte strings, each after its length. The first names a hook or an event.
type frame []byte

func newFrame(parts ...string) frame {
	f := make(frame, 0, 192)
	for _, part := range parts {
		f = withPart(f, part)
	}
	return f
}

func withPart[Part string | []byte](f frame, part Part) frame {
	return append(binary.LittleEndian.AppendUint32(f, uint32(len(part))), part...)
}

// withValue adds two parts: the JSON of the value's fields and its bytes, or else an empty part and its JSON.
func (f frame) withValue(value any) frame {
	switch given := value.(type) {
	case Bytes:
		return withPart(withPart(f, toJSON(given.Fields)), given.Data)
	case []byte:
		return withPart(withPart(f, "null"), given)
	case Data:
		return f.withValue([]byte(given))
	default:
		return withPart(withPart(f, ""), toJSON(value))
	}
}

func toJSON(value any) []byte {
	encoded, err := json.Marshal(value)
	if err != nil {
		hooks().mistake(fmt.Sprintf("cannot convert %T: %v", value, err))
	}
	return encoded
}

// cutPart returns the first byte string and the rest, or false if that string is incomplete.
func cutPart(data []byte) (part, rest []byte, isComplete bool) {
	if len(data) < lengthBytes {
		return nil, data, false
	}
	end := lengthBytes + int(binary.LittleEndian.Uint32(data))
	if end > len(data) {
		return nil, data, false
	}
	return data[lengthBytes:end:end], data[end:], true
}

type outcome struct {
	results []Data
	err     error
}

type hookLink struct {
	// The file is nil outside a simulation.
	file    *os.File
	id      string
	members []string
	handler func(Message)
	// The simulator asks for the role after every step.
	roleRequests chan struct{}
	// The bytes that have been read, but not yet split into events, and the buffer for reading.
	unread, buffer []byte

	lock      sync.Mutex
	callCount int
	open      map[string]chan outcome
	// The one-way messages whose handler has not returned.
	inbox []Message
}

var (
	theLink  *hookLink
	linkOnce sync.Once
)

func hooks() *hookLink {
	linkOnce.Do(openHooks)
	return theLink
}

// The simulator offers its descriptor to the programs that contain this function.
func openHooks() {
	link := &hookLink{open: map[string]chan outcome{}, roleRequests: make(chan struct{}, 1)}
	theLink = link
	fd, err := strconv.Atoi(os.Getenv("SPLITBRAIN_HOOKS_FD"))
	if err != nil {
		return
	}
	link.file, link.buffer = os.NewFile(uintptr(fd), "hooks"), make([]byte, readBytes)
	names := link.nextEvent()
	link.id = string(names[0])
	for _, member := range names[1:] {
		link.members = append(link.members, string(member))
	}
	go link.dispatchEvents()
}

func (l *hookLink) write(f frame) {
	if l.file != nil {
		l.file.Write(f)
	}
}

// mistake ends the simulation, with an error at the caller's line.
func (l *hookLink) mistake(problem string) {
	l.write(newFrame("mistake", problem))
}

// call blocks until the simulator has answered. The call's id is the last part of its frame.
func (l *hookLink) call(f frame) ([]Data, error) {
	if l.file == nil {
		return nil, errors.New("splitbrain: the program is not running in a simulation")
	}
	answered := make(chan outcome, 1)
	l.lock.Lock()
	l.callCount++
	id := strconv.Itoa(l.callCount)
	l.open[id] = answered
	l.lock.Unlock()
	l.write(withPart(f, id))
	result := <-answered
	return result.results, result.err
}

func first(results []Data, err error) (Data, error) {
	if len(results) == 0 {
		return nil, err
	}
	return results[0], err
}

// nextEvent returns the parts of the simulator's next frame, which follows its own length.
func (l *hookLink) nextEvent() []Data {
	event, rest, isComplete := cutPart(l.unread)
	for !isComplete {
		size, err := l.file.Read(l.buffer)
		if err != nil {
			panic(err)
		}
		event, rest, isComplete = cutPart(append(rest, l.buffer[:size]...))
	}
	l.unread = rest
	parts := make([]Data, 0, 5)
	for len(event) > 0 {
		var part []byte
		part, event, _ = cutPart(event)
		parts = append(parts, part)
	}
	return parts
}

func (l *hookLink) dispatchEvents() {
	for {
		switch event := l.nextEvent(); string(event[0]) {
		case "role":
			// The observer may still be waiting for a lock.
			if len(l.roleRequests) == 0 {
				l.roleRequests <- struct{}{}
			}
		case "message":
			l.receive(Message{id: string(event[1]), From: string(event[2]), Type: string(event[3]), Data: event[4]})
		case "result":
			l.settle(string(event[1]), outcome{results: event[2:]})
		case "timeout":
			l.settle(string(event[1]), outcome{err: ErrTimeout})
		case "error":
			l.settle(string(event[1]), outcome{err: errors.New(string(event[2]))})
		}
	}
}

func (l *hookLink) settle(id string, result outcome) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.open[id] <- result
	delete(l.open, id)
}

// A handler may block in a hook, so it must not run on the goroutine that reads the answers.
func (l *hookLink) receive(message Message) {
	if message.id != "" {
		go l.handler(message)
		return
	}
	l.lock.Lock()
	defer l.lock.Unlock()
	if l.inbox = append(l.inbox, message); len(l.inbox) == 1 {
		go l.drainInbox()
	}
}

func (l *hookLink) drainInbox() {
	l.lock.Lock()
	for ; len(l.inbox) > 0; l.inbox = l.inbox[1:] {
		message := l.inbox[0]
		l.lock.Unlock()
		l.handler(message)
		l.lock.Lock()
	}
	l.lock.Unlock()
}

// The simulator never preempts the goroutine that runs this function.
func (l *hookLink) reportRoles(state func() (string, uint64)) {
	var lastRole string
	var lastTerm uint64
	for range l.roleRequests {
		if role, term := state(); role != lastRole || term != lastTerm {
			lastRole, lastTerm = role, term
			l.write(newFrame("role", role, strconv.FormatUint(term, 10)))
		}
	}
}
