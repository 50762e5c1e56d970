import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { meansOf, StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());

/** A paused node executes the first attempt of a write long after another has served its retry. */
const PAUSES = 'trace: { file: t.csv, nodes: [a, b, c], means: pause }\nseeds: 2';
const CHECK = 'check: { consistency: linearizable, model: kv }';
place.write('t.csv', 'node,start,end\na,3,6\nb,9,12\nc,15,18\na,21,24\nb,27,30\nc,39,40');

it('a resent write is a further operation for a protocol without sessions', NIGHTLY, async () => {
  const result = await place.study(`${PAUSES}\nprotocols: [abd]`);
  expect(result.scenarios).toMatchObject([{ violations: 0, undecided: 0 }]);
  expect(meansOf(result)).toMatchObject([{ availability: 100 }]);
  const rerun = ['run', 'x/scenarios/abd.yaml', '--seed', '1', '--skip-steady'];
  expect((await place.run(rerun)).status).toBe(0);
  expect((await place.run([...rerun, '--set', 'check.sessions=true'])).stdout).toContain('not linearizable');
});

it('a stale read is still a violation', async () => {
  place.write(
    'stale.ts',
    `import { abd } from 'splitbrain/protocols/abd';
const read = (node: any, { ref }: any) => node.reply(ref, 0);
export const stale = { ...abd, invariants: [], onRequest: { ...abd.onRequest, read } };`,
  );
  place.write('x.yaml', `name: x\n${PAUSES}\nprotocols: [{ protocol: stale.ts, ${CHECK} }]`);
  const { status, stdout } = await place.run(['study', 'x.yaml', '--json']);
  expect([status, JSON.parse(stdout).scenarios]).toMatchObject([1, [{ violations: 2 }]]);
  expect(place.output('scenarios/stale-ts.yaml')).toContain('sessions: false');
});

it('a protocol that reads the sessions must execute each write once', async () => {
  await place.study(`${PAUSES}\nprotocols: [raft]`);
  expect(place.output('scenarios/raft.yaml')).not.toContain('sessions');
});
