// The counter of ../counter.js, on a store whose calls each take a millisecond.
package main

import (
	"fmt"
	"log"
	"math/rand"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

var (
	bug    = os.Getenv("BUG")
	edit   = os.Getenv("EDIT")
	stored atomic.Int64
	cached atomic.Pointer[int64]
)

func store() *atomic.Int64 {
	time.Sleep(time.Millisecond)
	return &stored
}

func window() time.Duration {
	if edit == "narrower window" {
		return 2 * time.Millisecond
	}
	return 5 * time.Millisecond
}

func load() int64 {
	for {
		total := store().Load()
		if edit != "retry" || store().Load() == total {
			return total
		}
	}
}

func add() {
	switch bug {
	case "loses-updates":
		total := load()
		time.Sleep(window())
		store().Store(total + 1)
	case "acknowledges-early":
		time.AfterFunc(window(), func() { store().Add(1) })
	default:
		store().Add(1)
	}
	cached.Store(nil)
}

func read() int64 {
	if total := cached.Load(); total != nil {
		return *total
	}
	total := load()
	if bug == "caches-old-total" {
		time.Sleep(window())
		cached.Store(&total)
	}
	return total
}

func handle(w http.ResponseWriter, r *http.Request) {
	switch {
	case edit == "sleep" && r.Method == http.MethodGet:
		time.Sleep(2 * time.Millisecond)
	case edit == "random sleep":
		time.Sleep(time.Duration(rand.Intn(20)) * time.Millisecond)
	case edit == "random call":
		rand.Int()
	case edit == "one more statement":
		store().Load()
	}
	if r.Method == http.MethodGet {
		fmt.Fprint(w, read())
		return
	}
	add()
	fmt.Fprint(w, "null")
}

func main() {
	log.Fatal(http.ListenAndServe(":3000", http.HandlerFunc(handle)))
}
