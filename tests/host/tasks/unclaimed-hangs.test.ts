import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';
import { NIGHTLY } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());

/** A record is its length and a value, so a torn length of 0 makes the recovery loop forever. */
const records = (hangsAlways: boolean): string => `
import { defineProtocol } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

const protocol = defineProtocol({
  name: 'blocks',
  durable: () => ({ cells: [] }),
  volatile: () => ({ value: null }),
  onStart(node, { reason }) {
    const { cells } = node.durable;
    while (${hangsAlways} && reason === 'restart');
    for (let at = 0; at < cells.length; at += cells[at]) node.volatile.value = cells[at + 1];
  },
  onRequest: {
    read: (node, { ref }) => node.sync({ ref, result: node.volatile.value }),
    write(node, { ref, args }) {
      node.durable.cells.push(2, args.value);
      node.volatile.value = args.value;
      node.sync({ ref, result: null });
    },
  },
  onDisk: { synced: (node, { ref, result }) => node.reply(ref, result), failed: (node) => node.halt('a sync failed') },
});

export const scenario = defineScenario({
  protocol,
  name: 'blocks',
  summary: 'A register in a log of records with lengths.',
  nodes: 1,
  until: '2s',
  clients: { count: 2, think: '20ms', operations: [{ request: 'read' }, { request: 'write', args: { value: '$unique' } }] },
  check: { model: 'register', consistency: 'linearizable' },
swarm: { tolerates: { failedSyncs: false } },
});`;

function command(...args: string[]) {
  const { status, stdout } = place.spawn([...args, '--json'], { env: { SPLITBRAIN_HANG_MS: '400' } });
  return { status, report: JSON.parse(stdout) };
}
const fuzz = (file: string) => command('fuzz', file, '--seed', '61', '--runs', '1', '--no-shrink');

it('a hang that needs an unclaimed torn write is a question, whose repro hangs', NIGHTLY, () => {
  const { status, report } = fuzz(place.write('torn.mjs', records(false)));
  expect(status).toBe(3);
  expect(report.warnings).toMatchObject([
    { cause: 'unclaimed tornWrites', message: expect.stringContaining('if a crash tears a write, handlers-return') },
  ]);
  expect(command('replay', report.warnings[0].file)).toMatchObject({ status: 1, report: { failure: 'there' } });
});

it('a hang that also occurs without that fault is a failure', () => {
  const { status, report } = fuzz(place.write('always.mjs', records(true)));
  expect({ status, property: report.failures[0].property }).toEqual({ status: 1, property: 'handlers-return' });
});
