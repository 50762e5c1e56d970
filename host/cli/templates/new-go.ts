/** Returns the files of a new Go node, by name. It needs only the standard library. */
export function newGoFiles(name: string): Readonly<Record<string, string>> {
  return {
    'main.go': MAIN,
    'go.mod': `module example/${name}\n\ngo 1.25\n`,
    'scenario.yaml': scenarioFile(name),
    'README.md': readmeFile(name),
  };
}

const MAIN = `// A node for Maelstrom's unique-ids workload. It reads one JSON message from each line of stdin.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sync"
)

type message struct {
	Src  string         \`json:"src"\`
	Dest string         \`json:"dest"\`
	Body map[string]any \`json:"body"\`
}

var (
	mu   sync.RWMutex
	last int
)

func nextNumber() int {
	mu.RLock()
	number := last + 1
	mu.RUnlock()

	mu.Lock()
	last = number
	mu.Unlock()
	return number
}

func handle(request message) {
	body := map[string]any{"type": fmt.Sprint(request.Body["type"], "_ok"), "in_reply_to": request.Body["msg_id"]}
	if request.Body["type"] == "generate" {
		body["id"] = fmt.Sprint(request.Dest, "-", nextNumber())
	}
	if err := json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, body}); err != nil {
		log.Fatal(err)
	}
}

func main() {
	for in := json.NewDecoder(os.Stdin); in.More(); {
		var request message
		if err := in.Decode(&request); err != nil {
			log.Fatal(err)
		}
		go handle(request)
	}
}
`;

function scenarioFile(name: string): string {
  return `name: ${name}
summary: No id is returned twice.
nodes: 2
programs: .
maelstrom: unique-ids
clients: { count: 4, target: random, operations: [{ request: generate, args: {} }] }
until: 6s
progress: 2s
check: { model: unique-ids, consistency: linearizable }
swarm: { families: [partition, pause] }
`;
}

function readmeFile(name: string): string {
  return `# ${name}

A Go node that hands out unique ids. It has a concurrency bug, although it has no data race.

    npx splitbrain fuzz ${name}/scenario.yaml
    npx splitbrain maelstrom test -w unique-ids --bin ${name} --rate 100

Two goroutines can both read \`last\` before either of them writes it. To fix the bug, hold \`mu.Lock\` for all of
\`nextNumber\`. Then add \`crash\` to \`swarm.families\` in \`scenario.yaml\`, and see what a restart does to the ids.
`;
}
