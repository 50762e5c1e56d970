import { cpSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import type { Explanation } from '../../../analysis/diagnosis/explain/explanation.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
cpSync(new URL('../../fixtures/lost-values', import.meta.url), place.folder, { recursive: true });
afterAll(() => place.remove());

/** Returns the output of a command, without the breaks of its wrapped lines. */
async function screenOf(...argv: string[]): Promise<string> {
  return (await place.run(argv)).stdout.replaceAll(/\s+/g, ' ');
}

async function explained(file: string) {
  const {
    keySteps = [],
    suspects = [],
    needed,
  } = JSON.parse((await place.run(['explain', file, '--json'])).stdout) as Explanation;
  const step = (text: string) => {
    const { says, stage, source } = keySteps.find((link) => link.says.includes(text)) ?? {};
    return { says, stage, code: source?.statement?.code };
  };
  return { step, suspect: suspects.find(({ isWeak }) => isWeak !== true), needs: needed.settings };
}

it('says that a crash has torn a record', async () => {
  const torn = 'log[0], which the restart finds zeroed and listed in start.damage';
  const run = await screenOf('run', 'two-files-torn.yaml', '--bug', 'keeps-blank-record', '--seed', '2');
  expect(run).toContain(`a crash of n1 tore ${torn}`);
  expect(await screenOf('explain')).toContain(`loses 1 unsynced write to log; tears ${torn}`);
});

it('shows the hint from which a value returns, and the purge of its tombstone', NIGHTLY, async () => {
  const { step, suspect } = await explained('ring-purged.json');
  expect(step('stores x = 1 in hints[0], where it will outlast the later deletion').code).toContain('hints.push');
  expect(step('acknowledges the deletion of x, which is stored at n2 and n3').stage).toBe('acknowledgement');
  expect(step('removes the last stored copy of the deletion of x').code).toBe('delete node.durable.cells[key];');
  expect(step('stores x = 1 in cells.x again').says).toContain('Replay');
  expect(suspect).toBeUndefined();
});

it('shows the reply to the lost write among those of a batch', NIGHTLY, async () => {
  const { step, suspect } = await explained('wal-batch.json');
  expect(step('acknowledges x = 6, which is only in the memory of p').says).toContain(
    "replies to c4's write x 6 with null; acknowledges x = 6",
  );
  expect(suspect!.code).toContain('node.reply(waiter.ref');
});

it('lists an option that the shrinker has changed', NIGHTLY, async () => {
  const option = 'option snapshotEvery = 1, in place of 8';
  expect(await screenOf('replay', 'wal-retried.json', '--runs', '1')).toContain(option);
  const { needs, suspect } = await explained('wal-retried.json');
  expect(needs).toContain(`${option} (for this run; the bug may not need it)`);
  // The retry overwrites x = 2, but the line that stores the retry is not the mistake.
  expect(suspect).toBeUndefined();
});

it('suspects an early reply, and not the restart', async () => {
  const screen = await screenOf('fuzz', 'two-files.ts', '--bug', 'replies-before-sync');
  expect(screen).toContain('acknowledges the value 1, which is stored at n1 (unsynced) two-files.ts:27');
  expect(screen).toMatch(/suspects two-files.ts:27 .* before log\[0\] is on disk.*node.reply\(ref, null\); reproduce/);
});

it.each(['wal-cut.json', 'wal-cut-invariant.json'])(
  'names the surviving field and the line that cut the log in %s',
  NIGHTLY,
  async (file) => {
    const { step } = await explained(file);
    expect(step('crash p').says).toContain(
      'loses 1 unsynced write to snapshot, but keeps wal from the same step (torn)',
    );
    expect(step('last stored copy of x').code).toContain('node.durable.wal = clone(node.durable.wal.filter(');
  },
);

it('suspects the line at which a recovery stops short of a stored value', NIGHTLY, async () => {
  expect((await explained('wal-torn-tail.json')).suspect).toMatchObject({
    says: 'p restarts and does not load x = 2 from wal[2]',
    code: 'if (length < durable.wal.length) {',
  });
});
