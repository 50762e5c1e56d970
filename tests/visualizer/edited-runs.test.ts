// The page's engine with a user's protocol, before and after an edit.

import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { shownOutcome } from '../../analysis/report/model/shown-verdict.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { ownProgram, whyNoProgram } from '../../host/input/loading/own-program.js';
import { changedRepro } from '../../visualizer/interactive/changed-repro.js';
import { makeInteractiveRun } from '../../visualizer/interactive/interactive-run.js';
import { keptChange, type Change } from '../../visualizer/interactive/kept-change.js';
import { restoredBranch, type KeptBranch } from '../../visualizer/interactive/restored-branch.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import type { EngineInPage } from '../../visualizer/source/engine-in-page.js';
import { Workplace } from '../host/cli/workplace.js';
import { engineWith } from './engine-of-page.js';
import { REPLICAS, STALE_READ } from './replicas.js';

const place = new Workplace();
afterAll(() => place.remove());

const engineFor = (code: string): LiveEngine => engineWith(ownProgram(place.path(place.write('replicas.ts', code))));
const reproOf = (scenario: string): string =>
  JSON.stringify({ format: 'splitbrain-repro', version: 1, scenario, seed: '1' });
const sentences = ({ events }: PageRecord): string[] => events.map(describeEvent);

/** Every event after the start has another number. */
const WITH_GREETINGS = REPLICAS.replace(
  'onRequest:',
  "onStart: (node) => node.broadcast({ type: 'Hello' }), onRequest:",
);
const WITHOUT_COPIES = REPLICAS.replace("node.broadcast({ type: 'Copy', value });", '');

describe('a kept branch', () => {
  const before = engineFor(REPLICAS);
  const { events, repro } = before.openSaved(STALE_READ);
  const copy = events.find(({ kind, name }) => kind === 'send' && name === 'Copy')!;
  const dropCopy: Change = { place: { event: copy.id }, actions: [{ do: 'lose', sentBy: copy.id }] };

  function keptOf(change: Change): KeptBranch {
    const { record, ...point } = before.change(repro, change.place, change.actions);
    const kept = { repro: record.repro, fork: { ...point, from: 0 }, change: keptChange(events, change) };
    return JSON.parse(JSON.stringify(kept)) as KeptBranch;
  }

  async function restoredWith(code: string, kept: KeptBranch): Promise<PageRecord> {
    const engine = engineFor(code);
    const client = {
      call: async (method: 'open', ...given: [string]) => engine[method](...given),
      withOwnCode: (record: PageRecord) => record,
    } as unknown as EngineInPage;
    const live = makeInteractiveRun(client, engine.openSaved(STALE_READ));
    return (await restoredBranch(client, live, kept, live.shown.value)).record;
  }

  it('has the same run with the same code, at every position', async () => {
    const places = events.flatMap(({ id, time }) => [{ event: id }, { time: time + 1 }]);
    for (const position of [{ event: 0 }, ...places]) {
      const kept = keptOf({ place: position, actions: [{ do: 'partition', shape: { isolate: 'n1' } }] });
      expect((await restoredWith(REPLICAS, kept)).repro, JSON.stringify(position)).toBe(kept.repro);
    }
  });

  it('drops the same message after an edit has moved it', async () => {
    const story = sentences(await restoredWith(WITH_GREETINGS, keptOf(dropCopy)));
    expect(story).toContain('n1 receives Hello from n2');
    expect(story).toContainEqual(expect.stringMatching(/^Copy from n2 to n1 is dropped/));
    expect(story).not.toContain('n1 receives Copy from n2');
  });

  it('crashes a node after the same event', async () => {
    const kept = keptOf({ place: dropCopy.place, actions: [{ do: 'crash', target: 'n2' }] });
    const story = sentences(await restoredWith(WITH_GREETINGS, kept));
    const crash = story.findIndex((sentence) => sentence.startsWith('n2 crashes'));
    expect(story.slice(0, crash)).toContain('n2 sends Copy to n1');
  });

  it('says that its message is gone', async () => {
    await expect(restoredWith(WITHOUT_COPIES, keptOf(dropCopy))).rejects.toThrow(
      'its action no longer applies: n2 does not send Copy to n1',
    );
  });

  it('of release 2.0, which has only the numbers of events, needs the same run', async () => {
    const kept = { ...keptOf(dropCopy), change: undefined };
    expect((await restoredWith(REPLICAS, kept)).repro).toBe(kept.repro);
    await expect(restoredWith(WITH_GREETINGS, kept)).rejects.toThrow('its actions no longer apply');
  });
});

describe('a shrunk repro', () => {
  it('stops where the command does, without a notice', () => {
    const engine = engineFor(REPLICAS);
    const { footer, difference } = engine.read(engine.openSaved(STALE_READ).repro, 'stale.json') as PageRecord;
    expect([footer.ending, footer.verdict, difference]).toEqual(['stopped', 'violation', undefined]);
  });

  it('has a trace that can be explained, forked and exported', async () => {
    const engine = engineFor(REPLICAS);
    await place.run(['replay', place.write('stale.json', STALE_READ), '--trace', 'stale.jsonl']);
    const { footer, repro } = engine.read(readFileSync(place.path('stale.jsonl'), 'utf8'), 'stale.jsonl') as PageRecord;
    const { digest } = engine.openSaved(STALE_READ).footer;
    expect([footer.digest, engine.openSaved(repro!).footer.digest]).toEqual([digest, digest]);
    expect(engine.keySteps(repro!).keySteps).not.toEqual([]);
    expect(engine.change(repro!, { event: 4 }, [{ do: 'crash', target: 'n1' }]).sameEvents).toBe(4);
  });

  it('has other runs with other seeds, each of which opens as it was listed', () => {
    const engine = engineFor(REPLICAS);
    const seeds = ['1', '2', '3', '4', '5'].map((seed) => engine.checkSeed(STALE_READ, seed));
    expect(new Set(seeds.map(({ digest }) => digest)).size).toBe(5);
    expect(seeds.map(({ repro }) => engine.openSaved(repro).footer.digest)).toEqual(seeds.map(({ digest }) => digest));
  });

  it('gets no ✓ from one passing run, also after an export', () => {
    const engine = engineFor(REPLICAS.replace('node.reply(ref, node.durable.value)', 'node.reply(ref, 1)'));
    const record = engine.openSaved(STALE_READ);
    const outcome = { verdict: 'undecided', reason: 'too few runs to confirm a fix' };
    expect([record, engine.openSaved(record.repro)].map((run) => shownOutcome(run))).toEqual([outcome, outcome]);
  });
});

describe('a run without its expected violation', () => {
  const yaml =
    'name: calm\nsummary: Calm.\nprotocol: raft\nnodes: 3\nuntil: 500ms\nexpects: { violation: Election Safety }';
  const engine = new LiveEngine();
  const record = engine.read(yaml, 'calm.yaml') as PageRecord;

  it('fails, in the words of the command', async () => {
    const { status, stdout } = await place.run(['run', place.write('calm.yaml', yaml)]);
    const { verdict, reason } = shownOutcome(record);
    expect([status, verdict]).toEqual([1, 'violation']);
    expect(stdout).toContain(reason);
  });

  const replayed = ({ repro }: PageRecord) => {
    const saved = { ...JSON.parse(repro!), file: place.write('calm.yaml', yaml) };
    return place.run(['replay', place.write('calm.json', JSON.stringify(saved))]);
  };

  it('fails again when its repro is replayed', async () => {
    const { status, stdout } = await replayed(record);
    expect(stdout).toContain(shownOutcome(record).reason);
    expect(status).toBe(1);
  });

  it('passes on a branch, which says that the violation is missing', async () => {
    const branch = engine.change(record.repro!, { time: 400_000 }, [{ do: 'crash', target: 'n1' }]).record;
    expect((await replayed(branch)).status).toBe(0);
    expect(shownOutcome(branch)).toEqual({
      verdict: 'ok',
      reason: 'this changed run lacks the expected violation',
    });
  });
});

it('keeps the history that was opened after another one is refused', () => {
  const engine = new LiveEngine();
  const lines = (f: string): string =>
    ['invoke', 'ok'].map((type) => JSON.stringify({ type, process: 0, f, value: 1 })).join('\n');
  engine.read(lines('write'), 'first.jsonl');
  const report = engine.checkHistory('register', 'sequential');
  expect(() => engine.read(lines('fly'), 'second.jsonl')).toThrow('no model supports');
  expect(engine.checkHistory('register', 'sequential') === report).toBe(true);
});

it('names the import that makes a page read-only', () => {
  const file = place.path(place.write('asserting.ts', `import assert from 'node:assert';\nassert(true);\n${REPLICAS}`));
  expect(whyNoProgram(file, {})).toMatch(/^The code imports node:assert, /);
});

it.each([40, 150, STALE_READ.length - 1])('calls a repro truncated after %i characters', (length) => {
  const text = STALE_READ.slice(0, length);
  expect(() => new LiveEngine().read(text, 'cut.json')).toThrow(/^cut.json:1:\d+: .*may be truncated$/);
});

it.each([
  ['20', 'with a unit'],
  ['1 to 10ms', 'needs a unit'],
  ['50ms to 10ms', 'the lower bound comes first'],
])('refuses the latency %s', (latency, message) => {
  const changes = { 'network.latency': latency };
  const restart = () => new LiveEngine().restart(changedRepro(reproOf('raft/intro'), changes), Object.keys(changes));
  expect(restart).toThrow(message);
});
