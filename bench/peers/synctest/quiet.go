package peers

import (
	"context"
	"time"
)

// runHeartbeats sends the other nodes a numbered heartbeat every second, until ctx ends.
func runHeartbeats(ctx context.Context, e *endpoint[int]) {
	e.listen(func(int, int) {})
	ticks := time.Tick(time.Second)
	for beats := 0; ; {
		select {
		case <-ticks:
			beats++
			e.broadcast(beats)
		case <-ctx.Done():
			return
		}
	}
}
