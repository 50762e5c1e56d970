import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { withSettings } from '../../../harness/index.js';
import { FEW_UNDECIDED } from '../../../harness/verdict/outcome.js';
import { loadScenario } from '../../../host/api/node.js';
import { expectNoFailure } from '../../../host/api/testing.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** Writes a scenario with one server and one client. Their bugs need `BUG` in the environment. */
function writePrograms(name: string, server: string, check = ''): string {
  place.write(`${name}/server.js`, `import cluster from 'node:cluster';\nimport http from 'node:http';\n${server}`);
  place.write(
    `${name}/client.js`,
    `import assert from 'node:assert';
export async function get(_, { host }) {
  const text = await (await fetch('http://' + host + ':3000/')).text();
  ${check}
  return text;
}`,
  );
  const clients = { count: 1, operations: [{ request: 'get' }] };
  const swarm = { families: ['pause'] };
  const fields = { nodes: ['web'], programs: './server.js', client: './client.js', until: '2s', clients, swarm };
  place.write(`${name}/scenario.yaml`, JSON.stringify({ name, summary: 'A server.', ...fields }));
  return `${name}/scenario.yaml`;
}

/** Writes a scenario of handlers, whose bug needs the option `bug`. */
function writeHandlers(name: string, handlers: string, fields = ''): string {
  place.write(
    `${name}.js`,
    `import { defineProtocol } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';
const invariants = [{ name: 'Natural', says: 'No count is negative.', memory: () => null,
  afterStep: (_, { durable }) => (durable.count < 0 ? 'a count is negative' : null) }];
const protocol = defineProtocol({ name: '${name}', options: { bug: false }, durable: () => ({ count: 0 }), invariants, ${handlers} });
const clients = { count: 1, operations: [{ request: 'get', args: {} }] };
export const scenario = defineScenario({ name: '${name}', summary: 'Counts.', protocol, nodes: 2, until: '3s', clients,
  swarm: { families: ['pause'], permanent: false }, ${fields} });`,
  );
  return `${name}.js`;
}

const counting = (answer: string): string =>
  `let count = 0;
const serve = () => http.createServer((_, response) => response.end(String(${answer}))).listen(3000);`;

const NEGATIVE = writeHandlers(
  'negative',
  `onRequest: { get: (node, { ref }) => node.reply(ref, (node.durable.count += node.options.bug ? -1 : 1)) }`,
);

const DEFECTS = [
  {
    property: 'strict/assertion',
    bug: 'env.BUG=1',
    file: writePrograms(
      'assertion',
      `${counting('process.env.BUG && ++count > 3 ? -1 : 1')} serve();`,
      "assert.equal(text, '1');",
    ),
  },
  {
    property: 'strict/crash',
    bug: 'env.BUG=1',
    file: writePrograms(
      'crash',
      `${counting('(process.env.BUG && ++count > 3 ? undefined : []).length')}
if (cluster.isPrimary) cluster.on('exit', () => cluster.fork()).fork(); else serve();`,
    ),
  },
  {
    property: 'strict/late-violation',
    bug: 'options.bug=true',
    file: writeHandlers(
      'late',
      `onStart: (node) => node.setTimer('expire', 6e6),
      onTimer: { expire: (node) => void (node.durable.count = node.options.bug ? -1 : 10) },
      onRequest: { get(node, { ref }) { if (node.durable.count !== 3) node.reply(ref, ++node.durable.count); } }`,
    ),
  },
  {
    property: 'strict/hang',
    bug: 'env.BUG=1',
    file: writePrograms(
      'hang',
      `let count = 0;
http.createServer(async (_, response) => {
  if (process.env.BUG && ++count === 3) await new Promise(() => {});
  response.end('1');
}).listen(3000);`,
    ),
  },
  {
    property: 'progress/stuck',
    bug: 'options.bug=true',
    file: writeHandlers(
      'stuck',
      `onRequest: { get(node, { ref }) { if (!node.options.bug || node.durable.count < 3) node.reply(ref, ++node.durable.count); } }`,
      `nodes: 1, until: '5s', clients: { ...clients, timeout: '100ms' }`,
    ),
  },
  {
    property: 'strict/stall',
    bug: 'options.bug=true',
    file: writeHandlers(
      'dead-node',
      `onRequest: { get(node, { ref }) {
        if (!node.options.bug || node.id !== 'n3' || node.durable.count < 2) node.reply(ref, ++node.durable.count); } }`,
      `nodes: 3, clients: { ...clients, target: 'random', timeout: '100ms' }`,
    ),
  },
  {
    property: 'strict/chatter',
    bug: 'options.bug=true',
    file: writeHandlers(
      'chatter',
      `onRequest: { get(node, { ref }) { node.broadcast({ type: 'Note' }); node.reply(ref, ++node.durable.count); } },
      onMessage: { Note(node, _, from) { if (node.options.bug) node.send(from, { type: 'Note' }); } }`,
      `clients: { ...clients, operationsMax: 1 }`,
    ),
  },
  { property: 'Natural', bug: 'options.bug=true', file: NEGATIVE },
];

const run = (command: string) => place.run(command.split(' '));

async function testOutcome(file: string, settings: string): Promise<string> {
  const loaded = await loadScenario(join(place.folder, file));
  const scenario = withSettings(loaded, Object.fromEntries(settings === '' ? [] : [settings.split('=')]));
  return expectNoFailure(scenario, { seeds: 3 }).then(
    () => '✓',
    ({ message }) => /[✗?]/.exec(message)?.[0] ?? message,
  );
}

describe.each(DEFECTS)('without strict, the defect $property', ({ property, bug, file }) => {
  it('fails run, and its repro fails replay', async () => {
    const { status, stdout } = await run(`run ${file} --set ${bug} --json`);
    expect([status, JSON.parse(stdout).violations[0]?.property]).toEqual([1, property]);
    expect((await run('replay .splitbrain/last-run.json')).status).toBe(1);
    expect((await run(`run ${file} --set ${bug} --seeds 2`)).status).toBe(1);
  });

  it('fails fuzz, also in its JUnit report and when it is merged', async () => {
    const { status, stdout } = await run(`fuzz ${file} --set ${bug} --runs 3 --no-shrink --junit report.xml --json`);
    const { failures, campaign } = JSON.parse(stdout);
    expect([status, failures[0]?.property]).toEqual([1, property]);
    expect(readFileSync(join(place.folder, 'report.xml'), 'utf8')).toContain('<failure');
    expect((await run(`merge ${campaign}`)).status).toBe(1);
  });

  it('is absent from the correct twin', async () => {
    for (const command of [`run ${file}`, `run ${file} --seeds 2`, `fuzz ${file} --runs 3`])
      expect(await run(command), command).toMatchObject({ status: 0 });
  });
});

it('an assertion fails a test, and passes it as its only check', async () => {
  const [{ file, bug }] = DEFECTS;
  expect([await testOutcome(file, bug), await testOutcome(file, '')]).toEqual(['✗', '✓']);
});

it.each(['verify', 'explore --bound requests=2 --bound faults=0'])('a broken invariant fails %s', async (command) => {
  expect((await run(`${command} ${NEGATIVE} --set options.bug=true`)).status).toBe(1);
  expect(await run(`${command} ${NEGATIVE}`)).toMatchObject({ status: 0 });
});

it('a long poll passes once allowStuck declares it', async () => {
  const { file, bug } = DEFECTS.find(({ property }) => property === 'strict/hang');
  expect((await run(`run ${file} --set ${bug}`)).stdout).toContain('allowStuck: [{ request: "get" }]');
  expect(await run(`run ${file} --set ${bug} --set allowStuck=[{"request":"get"}]`)).toMatchObject({ status: 0 });
});

describe('a scenario that has neither a swarm nor faults', () => {
  const file = writeHandlers(
    'forgets',
    `onStart(node) { if (node.durable.count > 0 && node.options.bug) node.durable.count = -1; },
    onRequest: { get: (node, { ref }) => node.reply(ref, ++node.durable.count) }`,
    'swarm: undefined',
  );

  it('gets the default faults, in the command and in a test', async () => {
    expect((await run(`fuzz ${file} --set options.bug=true --runs 20 --no-shrink`)).status).toBe(1);
    expect(await run(`fuzz ${file} --runs 20`)).toMatchObject({ status: 0 });
    expect(await testOutcome(file, 'options.bug=true')).toBe('✗');
  });

  it('gets none if it says as-written', async () => {
    const { status, stdout } = await run(`fuzz ${file} --set options.bug=true --set swarm.strategies=as-written -n 20`);
    expect([status, stdout]).toEqual([0, expect.stringContaining('none injected')]);
  });
});

it('a child that chooses a failing status is no defect', async () => {
  const server = `${counting('1')}
if (cluster.isPrimary) { serve(); cluster.fork(); } else process.exit(2);`;
  const { status, stdout } = await place.run(['run', writePrograms('status', server), '--json']);
  expect([status, JSON.parse(stdout).warnings[0].kind]).toEqual([0, 'error']);
});

it('a few runs that exhaust their events leave a campaign undecided', async () => {
  const file = writeHandlers(
    'flood',
    `onStart(node) { if (node.options.bug && node.id === 'n1' && node.random.integer('flood', 0, 49) === 1) node.broadcast({ type: 'Echo' }); },
    onMessage: { Echo(node) { node.broadcast({ type: 'Echo' }); node.broadcast({ type: 'Echo' }); } },
    onRequest: { get: (node, { ref }) => node.reply(ref, null) }`,
    'budget: { events: 5000 }',
  );
  const campaign = async (bug: boolean) =>
    JSON.parse((await place.run(`fuzz ${file} --set options.bug=${bug} --runs 100 --json`.split(' '))).stdout);
  const { undecided, runs, verdict } = await campaign(true);
  expect([undecided > 0 && undecided <= FEW_UNDECIDED * runs, verdict]).toEqual([true, 'undecided']);
  expect(await campaign(false)).toMatchObject({ undecided: 0, verdict: 'ok' });
});
