package locks

import (
	"sync"
	"testing"
	"time"
)

type counter struct {
	mu    sync.Mutex
	value int
}

// Two concurrent calls can lose an update.
func (c *counter) add() {
	c.mu.Lock()
	value := c.value
	c.mu.Unlock()
	c.mu.Lock()
	c.value = value + 1
	c.mu.Unlock()
}

func (c *counter) addInBursts(bursts int) {
	for i := 0; i < bursts; i++ {
		time.Sleep(100 * time.Microsecond)
		for j := 0; j < 8; j++ {
			c.add()
		}
	}
}

func (c *counter) expect(t *testing.T, value int) {
	if c.value != value {
		t.Fatalf("expected %d additions, got %d", value, c.value)
	}
}

func TestPrivate(t *testing.T) {
	new(counter).addInBursts(200)
}

func TestShared(t *testing.T) {
	c, done := new(counter), make(chan bool)
	go func() { c.add(); done <- true }()
	<-done
	c.addInBursts(200)
}

func TestSecondUserIsStarted(t *testing.T) {
	c, done := new(counter), make(chan bool)
	c.addInBursts(20)
	go func() { c.add(); done <- true }()
	c.add()
	<-done
	c.expect(t, 20*8+2)
}

func TestSecondUserWakes(t *testing.T) {
	c, done := new(counter), make(chan bool)
	c.addInBursts(20)
	time.AfterFunc(2*time.Millisecond, func() { c.add(); done <- true })
	c.addInBursts(20)
	<-done
	c.expect(t, 40*8+1)
}
