package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"reflect"
	"sync"
	"time"
)

const (
	lossPercent = 10
	delayMax    = 25 * time.Millisecond
	// A call to a server that cannot be reached fails after at most this time.
	failureDelayMax = 100 * time.Millisecond
)

// Network carries remote procedure calls within one process. It copies arguments and replies, and can lose them.
type Network struct {
	mu           sync.Mutex
	servers      map[int]any
	disconnected map[int]bool
	isUnreliable bool
}

// Endpoint is one server's connection to another.
type Endpoint struct {
	network *Network
	caller  any
	from    int
	to      int
}

func NewNetwork() *Network {
	return &Network{servers: map[int]any{}, disconnected: map[int]bool{}}
}

// Serve makes the exported methods of a server callable. The calls of its predecessor fail from now on.
func (n *Network) Serve(id int, server any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.servers[id] = server
}

func (n *Network) SetConnected(id int, isConnected bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disconnected[id] = !isConnected
}

func (n *Network) SetUnreliable(isUnreliable bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isUnreliable = isUnreliable
}

// Call runs a method of the other server, and returns false if the request or the reply is lost.
func (e Endpoint) Call(method string, args, reply any) bool {
	request := encode(args)
	server := e.travel()
	if server == nil {
		time.Sleep(randomDuration(failureDelayMax))
		return false
	}
	response := make(chan []byte)
	go func() { response <- dispatch(server, method, request) }()
	data := <-response
	if e.travel() != server {
		return false
	}
	decode(data, reply)
	return true
}

// Delays one message, and returns the other server, or nil if the message is lost.
func (e Endpoint) travel() any {
	n := e.network
	n.mu.Lock()
	server, isUnreliable := n.servers[e.to], n.isUnreliable
	isCut := n.disconnected[e.from] || n.disconnected[e.to] || n.servers[e.from] != e.caller
	n.mu.Unlock()
	if isCut || isUnreliable && rand.Intn(100) < lossPercent {
		return nil
	}
	if isUnreliable {
		time.Sleep(randomDuration(delayMax))
	}
	return server
}

func dispatch(server any, name string, request []byte) []byte {
	method := reflect.ValueOf(server).MethodByName(name)
	args := reflect.New(method.Type().In(0).Elem())
	reply := reflect.New(method.Type().In(1).Elem())
	decode(request, args.Interface())
	method.Call([]reflect.Value{args, reply})
	return encode(reply.Interface())
}

func encode(value any) []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func decode(data []byte, value any) {
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(value); err != nil {
		panic(err)
	}
}

func randomDuration(limit time.Duration) time.Duration {
	return time.Duration(rand.Int63n(int64(limit)))
}
