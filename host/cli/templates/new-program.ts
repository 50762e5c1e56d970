import { MODULE_PACKAGE } from './new-protocol.js';

/** Returns the files of a new project for `splitbrain/runtime`, by name. docs/guides/programs.md shows them. */
export function newProgramFiles(name: string): Readonly<Record<string, string>> {
  return {
    'server.js': SERVER,
    'client.js': CLIENT,
    'scenario.yaml': scenarioFile(name),
    [`${name}.test.js`]: TEST,
    'README.md': readmeFile(name),
    'package.json': MODULE_PACKAGE,
  };
}

const SERVER = `import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';

await writeFile('likes.txt', '0');
createServer(async (request, response) => {
  const likes = Number(await readFile('likes.txt', 'utf8'));
  if (request.method === 'POST') await writeFile('likes.txt', String(likes + 1));
  response.end(String(likes));
}).listen(3000);
`;

const CLIENT = `export async function add(_, { host }) {
  await send(host, 'POST');
}
export async function read(_, { host }) {
  return (await send(host, 'GET')).json();
}
async function send(host, method) {
  const response = await fetch(\`http://\${host}:3000/likes\`, { method });
  if (!response.ok) throw new Error(\`status \${response.status}\`);
  return response;
}
`;

function scenarioFile(name: string): string {
  return `name: ${name}
summary: Every like is counted.
nodes: [web]
programs: ./server.js
client: ./client.js
clients: { count: 2, operations: [{ request: add, args: { value: 1 } }, { request: read, args: {} }] }
until: 2s
check: { model: counter, consistency: linearizable }
swarm: { families: [link, pause] }
`;
}

const TEST = `import { fileURLToPath } from 'node:url';
import { loadScenario } from 'splitbrain/node';
import { testScenario } from 'splitbrain/vitest';

// Runs 100 seeds, each with different faults, and shrinks any failure.
testScenario(await loadScenario(fileURLToPath(new URL('scenario.yaml', import.meta.url))));
`;

function readmeFile(name: string): string {
  return `# ${name}

An HTTP service that counts likes in a file. It is an ordinary Node program, and it has a concurrency bug.

    npx splitbrain fuzz ${name}/scenario.yaml
    npx vitest run ${name}

| File | Contents |
| --- | --- |
| \`server.js\` | the program that the node \`web\` runs |
| \`client.js\` | one function for each operation; their calls and results form the history |
| \`scenario.yaml\` | the nodes, the workload, the check, and the faults that fuzzing may inject |

Two requests can interleave between \`readFile\` and \`writeFile\`. To fix the bug, let each request wait for the one
before it:

    let previous = Promise.resolve();
    createServer((request, response) => {
      previous = previous.then(async () => {
        // the three lines of the handler
      });
    }).listen(3000);

Then add \`crash\` to \`swarm.families\`, and see what a restart does to the count.
`;
}
