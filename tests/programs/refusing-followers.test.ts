import { expect, it } from 'vitest';
import { runPrograms } from './programs.js';

const CLIENT = `export async function get(_, { host }) {
  const response = await fetch(\`http://\${host}/\`);
  const text = await response.text();
  const definite = text === 'definite';
  if (!response.ok) throw Object.assign(new Error(\`status \${response.status}: \${text}\`), { definite });
}`;

/** @param refuses a condition on `node` and on `isLate`, which holds from the second second on */
async function warningsIf(refuses: string, status: number, text: string): Promise<string[]> {
  const server = `require('http').createServer((_, response) => {
    const node = process.env.HOSTNAME, isLate = process.uptime() > 1;
    if (${refuses}) response.writeHead(${status}).end('${text}');
    else response.end();
  }).listen(80);`;
  const { warnings } = await runPrograms(
    { 'server.js': server, 'client.mjs': CLIENT },
    {
      nodes: 3,
      until: '4s',
      define: { client: 'client.mjs' },
      clients: { count: 2, think: '100ms', target: { nodes: ['n1', 'n2', 'n3'] }, operations: [{ request: 'get' }] },
      budget: { events: 20_000 },
    },
    { trace: 'off' },
  );
  return warnings.map(({ kind, message }) => `${kind}: ${message}`);
}

it.each([
  ['the client declares the refusal as definite', "node !== 'n1'", 500, 'definite'],
  ['followers answer with Misdirected Request', "node !== 'n1'", 421, 'Kein Anführer'],
  ['followers give only a status', "node !== 'n1'", 503, ''],
  ['the leader changes', "node !== (isLate ? 'n2' : 'n1')", 400, 'ErrWrongLeader'],
])('no warning is given if %s', async (_, refuses, status, text) =>
  expect(await warningsIf(refuses, status, text)).toEqual([]),
);

it.each([
  ['the leader refuses too', "node !== 'n1' || isLate", 503, 'not the leader'],
  ['one of the serving nodes becomes unavailable', "node === 'n2' && isLate", 503, 'the pool is empty'],
  ['only the words of a server error suggest a follower', "node === 'n2'", 500, 'Not the leader; try n1'],
  ['a node has never worked', "node === 'n2'", 500, 'TypeError'],
])('a stall is reported if %s', async (_, refuses, status, text) =>
  expect(await warningsIf(refuses, status, text)).toContainEqual(expect.stringMatching(/^stall: /)),
);
