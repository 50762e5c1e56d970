import { afterAll, expect, it } from 'vitest';
import { Workplace } from './workplace.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';

const place = new Workplace();
afterAll(() => place.remove());

function replay(handlers: string, fields: object, plan: object) {
  const scenario = { name: 'a', summary: 'A.', nodes: 3, until: '4s', progress: '1s', ...fields };
  const file = place.write(
    `${Object.keys(fields).join('-')}.mjs`,
    `import { defineProtocol } from 'splitbrain';
     import { defineScenario } from 'splitbrain/scenarios';
     const protocol = defineProtocol({ name: 'a', ${handlers} });
     export const scenario = defineScenario({ protocol, ...${JSON.stringify(scenario)} });`,
  );
  const repro = {
    format: 'splitbrain-repro',
    version: 1,
    scenario: 'a',
    file,
    seed: '1',
    property: 'progress',
    runtimeVersion: RUNTIME_VERSION,
  };
  return place.run([
    'replay',
    place.write('repro.json', JSON.stringify({ ...repro, fuzzed: true, ...plan })),
    '--runs',
    '60',
  ]);
}

it('replay says that a milder plan has decided', async () => {
  const { status, stdout } = await replay(
    `onRequest: { ask: (node, { ref }) => (node.id === 'n1' ? node.reply(ref, 1) : node.redirect(ref, 'n1')) }`,
    { clients: { count: 2, timeout: '200ms', operations: [{ request: 'ask' }] }, swarm: { permanent: false } },
    { faults: [{ do: 'crash', target: 'n1', at: '1s' }] },
  );
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain("not checked: the plan's permanent outage");
  expect(status).toBe(0);
});

it('replay excuses clients that spent the limit on an exempt request which was served in the end', async () => {
  const { stdout } = await replay(
    `onRequest: { next: (node, { ref }) => node.setTimer('wake', 1_200_000, ref), ask: (node, { ref }) => node.reply(ref, 1) },
     onTimer: { wake: (node, ref) => node.reply(ref, 1) }`,
    {
      allowStuck: [{ request: 'next' }],
      swarm: { strategies: 'as-written' },
      script: [{ at: 0, client: 'c1', request: 'next' }],
      clients: { count: 1, timeout: '2s', start: '1300ms', operations: [{ request: 'ask' }] },
    },
    {},
  );
  expect(stdout).toContain('the clients spent its time limit on requests that need not be served');
});

it.each([
  { edit: { retry: true }, note: "the repro's plan replaces the scenario's clients.retry; edit that plan" },
  { edit: {}, note: undefined },
])('replay says if a shrunk repro keeps other clients than its scenario has: $edit', async ({ edit, note }) => {
  const clients = { count: 1, timeout: '200ms', operations: [{ request: 'ask' }] };
  const { status, stdout } = await replay(
    'onRequest: { ask() {} }',
    { clients: { ...clients, ...edit }, ...(note && { teaches: 'It has been edited.' }) },
    { plan: { nodes: 1, until: '4s', clients: { ...clients, stop: '3s' } } },
  );
  expect(/the repro's plan replaces .*? that plan/.exec(stdout.replaceAll(/\s+/g, ' '))?.[0]).toBe(note);
  expect(status).toBe(1);
});
