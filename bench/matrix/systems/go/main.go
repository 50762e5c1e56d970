// A counter that keeps its total in Redis. DEFECT selects one of the defects in ../../defects.ts.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	poolSize = 6
	timeout  = 300 * time.Millisecond
)

func has(defect string) bool { return os.Getenv("DEFECT") == defect }

var redis struct {
	sync.Mutex
	conn      net.Conn
	reader    *bufio.Reader
	hasFailed bool
}

func command(words ...string) (int, error) {
	redis.Lock()
	defer redis.Unlock()
	if redis.hasFailed && has("never-reconnects") {
		return 0, errors.New("not connected")
	}
	if redis.conn == nil {
		conn, err := net.DialTimeout("tcp", os.Getenv("REDIS_HOST")+":6379", timeout)
		if err != nil {
			return 0, err
		}
		redis.conn, redis.reader = conn, bufio.NewReader(conn)
	}
	redis.conn.SetDeadline(time.Now().Add(timeout))
	request := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		request += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	fmt.Fprint(redis.conn, request)
	line, err := redis.reader.ReadString('\n')
	// A string's length has a line of its own.
	if err == nil && strings.HasPrefix(line, "$") && line != "$-1\r\n" {
		line, err = redis.reader.ReadString('\n')
	}
	if err != nil {
		redis.conn.Close()
		redis.conn, redis.hasFailed = nil, true
		return 0, err
	}
	number, _ := strconv.Atoi(strings.Trim(line, ":\r\n"))
	return number, nil
}

var (
	addLock     sync.Mutex
	cached      atomic.Int64
	isCached    atomic.Bool
	overlapping atomic.Int64
)

func increment(amount int) error {
	_, err := command("INCRBY", "total", strconv.Itoa(amount))
	return err
}

func add(amount int) error {
	switch {
	case has("drops-writes"):
		return nil
	case has("acknowledges-early"):
		time.AfterFunc(100*time.Millisecond, func() { increment(amount) })
		return nil
	case has("loses-updates"):
		total, err := command("GET", "total")
		if err == nil {
			_, err = command("SET", "total", strconv.Itoa(total+amount))
		}
		return err
	}
	addLock.Lock()
	err := increment(amount)
	if err != nil && has("applies-retries-twice") {
		err = increment(amount)
	}
	if err != nil && has("keeps-the-lock") {
		return err
	}
	addLock.Unlock()
	cached.Add(int64(amount))
	if has("hides-errors") {
		return nil
	}
	return err
}

func read() (int, error) {
	if isCached.Load() {
		return int(cached.Load()), nil
	}
	total, err := command("GET", "total")
	if err == nil && has("serves-stale-reads") {
		cached.Store(int64(total))
		isCached.Store(true)
	}
	return total, err
}

func handle(w http.ResponseWriter, r *http.Request) {
	// This stands for a pool of which each request holds one connection while it waits for a second one.
	if overlapping.Add(1) >= poolSize && has("deadlocks-in-a-burst") {
		overlapping.Add(poolSize)
		select {}
	}
	defer overlapping.Add(-1)
	var body any = "null"
	var err error
	switch {
	case r.Method == http.MethodGet:
		body, err = read()
	case has("refuses-writes"):
		w.WriteHeader(http.StatusNotFound)
	default:
		amount, _ := strconv.Atoi(r.URL.Query().Get("amount"))
		err = add(max(amount, 1))
	}
	if err != nil && has("reports-unknown-as-failed") {
		w.WriteHeader(http.StatusConflict)
	} else if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
	fmt.Fprint(w, body)
}

func main() {
	if has("forgets-after-a-crash") {
		command("DEL", "total")
	}
	http.HandleFunc("/likes", handle)
	log.Fatal(http.ListenAndServe(":3000", nil))
}
