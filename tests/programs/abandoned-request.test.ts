import { expect, it } from 'vitest';
import { runPrograms } from './programs.js';

/** @param giveUp the statement with which the client ends a request after 300 ms */
async function violationsIf(hangs: boolean, giveUp: string): Promise<string[]> {
  const server = `let requests = 0;
  require('http').createServer(async (_, response) => {
    if (++requests === 3) await new Promise((resolve) => ${hangs} || setTimeout(resolve, 1000));
    response.end('ok');
  }).listen(80);`;
  const client = `export async function get(_, { host }) {
    const controller = new AbortController();
    const timer = setTimeout(() => ${giveUp}, 300);
    try {
      return await (await fetch(\`http://\${host}/\`, { signal: controller.signal })).text();
    } finally {
      clearTimeout(timer);
    }
  }`;
  const { violations } = await runPrograms(
    { 'server.js': server, 'client.mjs': client },
    {
      nodes: 1,
      until: '2s',
      define: { client: 'client.mjs' },
      clients: { count: 2, think: '150ms', operations: [{ request: 'get' }] },
    },
    { trace: 'off', failsIfStuck: true },
  );
  return violations.map(({ property }) => property);
}

it.each(['controller.abort()', "controller.abort(new Error('zu spät'))", "controller.abort(new Error('timeout'))"])(
  'a request that is never answered is a hang, and a slow one is not, if the client gives up with %s',
  async (giveUp) => {
    expect(await violationsIf(true, giveUp)).toEqual(['strict/hang']);
    expect(await violationsIf(false, giveUp)).toEqual([]);
  },
);
