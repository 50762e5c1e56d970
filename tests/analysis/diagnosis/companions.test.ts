import { expect, it } from 'vitest';
import { sourceText } from '../../../analysis/diagnosis/explain/data-flow/source-position.js';
import { chainOf, makeRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { withSourceFiles } from '../../../host/workers/jobs/step-sources.js';

function toStore(node, message): void {
  node.send('store', message);
}

/** Two gateways pass requests on to a store. The store moves any status to any other, and forgets an early `Cancel`. */
const protocol = defineProtocol({
  name: 'orders',
  durable: () => ({ order: { status: 'none' }, entries: {} }),
  onRequest: {
    move(node, { ref, args }) {
      toStore(node, { type: 'Move', ref, to: args.to });
    },
    book(node, { ref }) {
      toStore(node, { type: 'Book', ref });
    },
    cancel(node, { ref }) {
      toStore(node, { type: 'Cancel' });
      node.reply(ref, null);
    },
    status: (node, { ref }) => node.reply(ref, node.durable.order.status),
    isBooked: (node, { ref }) => node.reply(ref, node.durable.entries.seat === 'booked'),
  },
  onMessage: {
    Move(node, { ref, to }, from) {
      node.durable.order.status = to;
      node.send(from, { type: 'Done', ref });
    },
    Book(node, { ref }, from) {
      node.durable.entries.seat = 'booked';
      node.send(from, { type: 'Done', ref });
    },
    Cancel(node) {
      if (node.durable.entries.seat !== undefined) node.durable.entries.seat = 'cancelled';
    },
    Done: (node, { ref }) => node.reply(ref, null),
  },
});

type Requests = [at: string, target: string, request: string, args?: object][];

/** Returns a script in which the operations at these positions are the proof of a violation. */
function failureOf(requests: Requests, proof: number[], faults = []) {
  const script = requests.map(([at, target, request, args = {}], i) => ({
    at,
    client: `c${i + 1}`,
    target,
    request,
    args,
  }));
  const history = (operations) => ({ message: 'wrong', operations: proof.map((i) => operations[i]) });
  const fields = { nodes: ['g1', 'g2', 'store'], until: '1s', network: { latency: '5ms' }, script, faults };
  const scenario = defineScenario({ name: 'orders', summary: 'Orders.', protocol, ...fields, check: { history } });
  return { scenario, repro: makeRepro(runScenario(scenario, { seed: '1' }), {}) };
}

async function keyStepsOf(...script: Parameters<typeof failureOf>) {
  const { scenario, repro } = failureOf(...script);
  const { keySteps } = await chainOf(scenario, repro);
  return withSourceFiles(keySteps!);
}

it('the key steps have every write of the value in a faulty reply', async () => {
  const moves = ['open', 'done', 'undoing', 'undone'].map((to, i) => [`${50 * i}ms`, 'g1', 'move', { to }] as const);
  const steps = await keyStepsOf([...moves, ['300ms', 'store', 'status']] as never, [4]);
  expect(steps.flatMap(({ did }) => /status: (\w+ → \w+)/.exec(did)?.[1] ?? [])).toEqual([
    'none → open',
    'open → done',
    'done → undoing',
    'undoing → undone',
  ]);
});

it('a late message comes with the equal one that arrived in time', async () => {
  const slow = { do: 'link', from: 'g2', to: 'store', at: 0, for: '50ms', rule: { latency: '2s' } };
  const requests = [
    ['0ms', 'g1', 'cancel'],
    ['0ms', 'g2', 'cancel'],
    ['100ms', 'g1', 'book'],
    ['200ms', 'store', 'isBooked'],
  ];
  const says = (await keyStepsOf(requests as never, [3], [slow] as never)).map((step) => step.says);
  expect(says.filter((text) => /→ store {2}Cancel/.test(text))).toEqual([
    expect.stringMatching(/^g2 → store {2}Cancel, still in flight/),
    'g1 → store  Cancel; store: state unchanged',
  ]);
});

it('a statement in a helper of several handlers has the line of its caller, and no other has one', async () => {
  const steps = await keyStepsOf(
    [
      ['0ms', 'g1', 'book'],
      ['200ms', 'store', 'isBooked'],
    ],
    [1],
  );
  const [helped, ...others] = steps.flatMap(({ source }) => source ?? []);
  expect(helped).toMatchObject({
    caller: { code: "toStore(node, { type: 'Book', ref });" },
    statement: { code: "node.send('store', message);" },
  });
  expect(sourceText(helped!)).toMatch(/companions\.test\.ts:\d+ → :\d+ → :\d+$/);
  expect(others.map(({ caller }) => caller)).toEqual([undefined, undefined, undefined]);
});

it('two replies come with both of their writes', async () => {
  const requests: Requests = [
    ['0ms', 'g1', 'move', { to: 'sold' }],
    ['1ms', 'g2', 'move', { to: 'gifted' }],
  ];
  const steps = await keyStepsOf(requests, [0, 1]);
  expect(steps.flatMap(({ says }) => /^(g\d) → store {2}Move/.exec(says)?.[1] ?? [])).toEqual(['g1', 'g2']);
});
