import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('a developer finds a stale read in a new protocol, replays it, and confirms the fix', async () => {
  await place.run(['new', 'store']);
  const correct = readFileSync(place.path('store/protocol.ts'), 'utf8');
  const forwardRead = "node.send(keeper(node), { type: 'Read', ref });";
  place.write('store/protocol.ts', correct.replace(forwardRead, 'node.reply(ref, node.durable.value);'));

  const found = await place.run(['fuzz', 'store/scenario.ts']);
  expect(found).toMatchObject({ status: 1, stdout: expect.stringContaining('violation: not linearizable') });
  expect(found.stdout).toMatch(/splitbrain replay \S+-small\.json/);
  const replayed = await place.run(['replay', '--json']);
  expect(JSON.parse(replayed.stdout)).toMatchObject({ failure: 'there' });

  place.write('store/protocol.ts', correct);
  // This process would keep the code from before the edit. Half of the runs are seeds, and a ✓ needs 20 of those.
  const fixed = place.spawn(['replay', '--runs', '44', '--workers', '1']);
  expect(fixed).toMatchObject({ status: 0, stdout: expect.stringMatching(/^✓[^]*keep as a test: .* --to test .*\n$/) });
});
