import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import type { Explanation } from '../../../analysis/diagnosis/explain/explanation.js';
import { withoutGuesses } from '../../../analysis/diagnosis/explain/suspect.js';
import { briefStoryLines } from '../../../analysis/report/text/explain-screen.js';
import { silentTerminal } from '../../../analysis/report/text/terminal.js';
import { getOrInsert } from '../../../base/maps.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { Workplace, type Done } from './workplace.js';

const place = new Workplace();
cpSync(new URL('../../fixtures/wrong-suspects', import.meta.url), place.folder, { recursive: true });
afterAll(() => place.remove());

/** Explaining a repro takes seconds, and several tests read the same one. */
const explanations = new Map<string, Promise<Done>>();

async function explained(file: string) {
  const { stdout } = await getOrInsert(explanations, file, () => place.run(['explain', file, '--json']));
  const explanation = JSON.parse(stdout) as Explanation;
  const { keySteps = [], suspects } = explanation;
  const step = (text: string) => {
    const { says, source } = keySteps.find((link) => link.says.includes(text)) ?? {};
    return { says, code: source?.statement?.code };
  };
  const screen = briefStoryLines(explanation, silentTerminal(120)).join(' ').replaceAll(/\s+/g, ' ');
  return { keySteps, step, screen, suspects: withoutGuesses(suspects) };
}

it('suspects the recovery that has skipped a record, and not the cleanup of the log', async () => {
  const { step, suspects } = await explained('segments-numbers.json');
  expect(suspects.map(({ code }) => code)).toEqual(['if (record.lsn <= flushed) continue;']);
  expect(step('removes the last stored copy of x = 2').code).toBe('durable.segments = [[]];');
  expect(step('stores x = 1 in table.data.x').says).toContain('where it will outlast the later write of x = 2');
});

it('suspects the recovery that reads only the last segment', NIGHTLY, async () => {
  const { suspects } = await explained('segments-last.json');
  expect(suspects.map(({ says }) => says)).toEqual(['n1 restarts and does not load z = 6 from segments[0]']);
});

it('does not suspect a cleanup that a false confirmation has allowed, and shows both steps', NIGHTLY, async () => {
  const { step, suspects } = await explained('slots-restore.json');
  expect(suspects).toEqual([]);
  expect(step('removes the last stored copy of x = 1').code).toContain('node.durable.log = [];');
  expect(step('n1: sends Restored to n2').code).toContain("node.bug('confirms-failed-restore')");
});

it.each(sampled(['slots-tombstone.json', 'handover-probe.json'], { every: 2 }))(
  'prints the line of every step of %s',
  async (file) => {
    const { keySteps, screen } = await explained(file);
    const handled = keySteps.filter(({ did, at }) => did !== '' && at.length > 0);
    expect(handled.length).toBeGreaterThan(10);
    for (const { says, source } of handled) {
      const { file: name, line } = source!.statement ?? source!;
      const caller = source!.caller === undefined ? '' : ` via line ${source!.caller.line}`;
      expect(screen).toContain(`${says.replaceAll(/\s+/g, ' ')} ${name}:${line}${caller}`);
    }
  },
);

it('shows what a step has committed, although a lowered threshold makes it compact too', NIGHTLY, async () => {
  const { step, screen } = await explained('handover-probe.json');
  expect(step('n3 → n2  Probe').says).toContain('data.x = 1');
  expect(screen).toContain('snapshotEvery = 1, in place of 10 (for this run; the bug may not need it)');
});

it('names the repro of a failing variation after it, although it keeps the seed of the saved run', async () => {
  const code = readFileSync(place.path('slots.ts'), 'utf8');
  const halfFixed = code.replace(
    'if (drop) delete volatile',
    "if (drop && durable.slot.state !== 'importing') delete volatile",
  );
  writeFileSync(place.path('half-fixed.ts'), halfFixed);
  const repro = readFileSync(place.path('slots-tombstone.json'), 'utf8').replace('slots.ts', 'half-fixed.ts');
  writeFileSync(place.path('half-fixed.json'), repro);
  expect((await place.run(['replay', 'half-fixed.json'])).stdout).toMatch(/reproduce .*-variation-\d+\.json/);
});

it('shows the last renewal of the lease under which a stale read was served', NIGHTLY, async () => {
  const { step } = await explained('handover-lease.json');
  expect(step('ackedAt').says).toMatch(/→ n1 {2}Appended .* n1: peers\.n\d\.ackedAt = now − 2 ms/);
  expect(step('ackedAt').code).toContain('peer.ackedAt = ');
});
