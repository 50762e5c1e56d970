import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { notesOf } from '../../../harness/run/notes.js';
import { marks, probe, runQuiet } from '../probe.js';

const protocol = probe({
  onRequest: {
    load: (node, { ref }) => node.reply(ref, null),
    write(node, { ref, args }) {
      node.mark('asked', args.id);
      if (!args.isIgnored) node.reply(ref, null);
    },
  },
});
const operations = [{ request: 'load' }];
const network = { latency: { constant: ms(20) } };
const scripted = (at: number, id: number, more = {}) => ({ at, client: 'c1', request: 'write', args: { id, ...more } });

it('every scripted operation is sent once and in order, or reported', async () => {
  const workloads = fc.constantFrom(
    { operations: [] },
    { operations },
    { operations, think: { constant: 0 } },
    { operations, rate: 500 },
  );
  const entries = fc.array(fc.record({ at: fc.integer({ min: 0, max: 1200 }), isIgnored: fc.boolean() }), {
    maxLength: 6,
  });
  const isAccountedFor = (workload, planned): void => {
    const inOrder = planned.toSorted((a, b) => a.at - b.at);
    const script = inOrder.map(({ at, isIgnored }, id) => scripted(ms(at), id, { isIgnored }));
    const clients = { count: 1, timeout: ms(300), ...workload };
    // Without a latency, a request that is sent is also received.
    const result = runQuiet({
      protocol,
      clients,
      script,
      network: { links: [{ from: 'c1', latency: { constant: 0 } }], ...network },
    });
    const received = marks(result, 'asked').map(({ detail }) => detail);
    const reported = (result.unsentOperations ?? []).map(({ args }) => args.id);
    expect([...received, ...reported]).toEqual(script.map((_, id) => id));
  };
  await fc.assert(fc.property(workloads, entries, isAccountedFor), { seed: 1, numRuns: 100 });
});

it('a scripted operation does not wait for an open loop, but for its own predecessor', () => {
  const script = [scripted(ms(500), 1), scripted(ms(501), 2)];
  const result = runQuiet({ protocol, network, clients: { count: 1, operations, rate: 500 }, script });
  expect(marks(result, 'asked').map(({ time }) => time / 1000)).toEqual([520, 560]);
});

it.each([
  [ms(900), 'at 900 ms was never sent, because c1 was busy until the end'],
  [ms(2000), 'at 2 s was never sent, because the workload had ended by then'],
])('a note says why an operation at %i was not sent', (at, reason) => {
  const result = runQuiet({ protocol, script: [scripted(ms(800), 1, { isIgnored: true }), scripted(at, 2)] });
  expect(notesOf(result)).toEqual([`the scripted write of c1 ${reason}`]);
});
