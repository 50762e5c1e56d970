import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { folderWith, printed, runPrograms, type Setup } from '../../programs.js';
import { CONVERSATIONS, serve, visit, watch } from './conversations.js';
import { LOCAL_PROGRAMS } from './local-programs.js';

const SOURCES = Object.fromEntries(
  ['conversations.ts', 'local-programs.ts', 'name-server.ts'].map((name) => [
    name,
    readFileSync(new URL(name, import.meta.url), 'utf8'),
  ]),
);

/** The simulation follows Linux, and other systems report some errors differently. */
const onLinux = describe.runIf(process.platform === 'linux');

/** Runs a program that may import the shared ones. */
async function simulate(main: string, setup: Setup = {}) {
  const run = await runPrograms({ 'main.ts': main, ...SOURCES }, { network: { latency: '1ms' }, ...setup });
  expect(run.result.violations).toEqual([]);
  return run;
}

onLinux('a conversation has the same events on real sockets and in the simulation', () => {
  test.each(Object.keys(CONVERSATIONS))('%s', async (name) => {
    const real = { server: [] as string[], client: [] as string[] };
    const server = serve(name, (line) => real.server.push(line)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    await Promise.all([once(server, 'done'), visit(name, (line) => real.client.push(line), '127.0.0.1', port)]);

    for (const host of ['n1', 'n2']) {
      const run = await simulate(
        `import { serve, visit } from './conversations.js';
        const name = ${JSON.stringify(name)};
        if (process.env.HOSTNAME === '${host}') serve(name, (line) => console.log('server', line)).listen(80);
        if (process.env.HOSTNAME === 'n1') setTimeout(visit, 50, name, (line) => console.log('client', line), '${host}', 80);`,
        { nodes: 2 },
      );
      const linesOf = (side: string) => printed(run).flatMap((line) => line.split(`${side} `).slice(1));
      expect({ server: linesOf('server'), client: linesOf('client') }, `server on ${host}`).toEqual(real);
    }
  });
});

onLinux('a program prints the same on real sockets and in the simulation', () => {
  test.each(Object.keys(LOCAL_PROGRAMS))('%s', async (name) => {
    const real: string[] = [];
    await LOCAL_PROGRAMS[name]!((line) => real.push(line), join(folderWith({}), 'test.sock'));
    const run = await simulate(`import { LOCAL_PROGRAMS } from './local-programs.js';
      LOCAL_PROGRAMS[${JSON.stringify(name)}](console.log, '/tmp/test.sock').then(() => console.log('done'));`);
    expect(printed(run)).toEqual([...real, 'done']);
  });
});

onLinux('the client of a killed process sees the same events', () => {
  test.each([
    ['if the process has read everything', false],
    ['if the process leaves data unread', true],
  ])('%s', async (_, pauseOnConnect) => {
    const serverCode = (address: string): string => `
      const server = require('node:net').createServer({ pauseOnConnect: ${pauseOnConnect} }, (socket) => {
        if (${pauseOnConnect}) socket.write('!');
        else socket.on('data', () => socket.write('!'));
      });
      server.listen(${address}, () => console.log(server.address().port));`;
    const child = spawn(process.execPath, ['-e', serverCode("0, '127.0.0.1'")], { env: { NO_COLOR: '1' } });
    onTestFinished(() => void child.kill('SIGKILL'));
    const port = Number((await once(child.stdout, 'data'))[0]);
    const real: string[] = [];
    const socket = connect(port, '127.0.0.1').once('data', () => child.kill('SIGKILL'));
    socket.write('?');
    await Promise.all([watch(socket, (line) => real.push(line)), once(child, 'exit')]);
    await watch(connect(port, '127.0.0.1'), (line) => real.push(line));

    const run = await simulate(
      `import { connect } from 'node:net';
      import { watch } from './conversations.js';
      setTimeout(async () => {
        const socket = connect(4000, 'server').resume();
        socket.write('?');
        await watch(socket, console.log);
        await watch(connect(4000, 'server'), console.log);
      }, 50);`,
      {
        nodes: ['server', 'client'],
        define: {
          programs: { server: join(folderWith({ 'server.cjs': serverCode('4000') }), 'server.cjs'), client: 'main.ts' },
        },
        faults: [{ at: '1s', do: 'crash', target: 'server', scope: 'process' }],
      },
    );
    expect(printed(run, 'client').map((line) => line.replaceAll('198.18.0.1', '127.0.0.1'))).toEqual(real);
  });
});
