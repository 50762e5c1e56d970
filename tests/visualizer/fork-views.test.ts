import { expect, it } from 'vitest';
import { runToJson } from '../../analysis/report/embed/embed-run.js';
import { captionsOf } from '../../analysis/report/model/captions/captions.js';
import { nodeGroups } from '../../analysis/report/model/protocol-views.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import { defineProtocol } from '../../engine/index.js';
import { raft } from '../../protocols/raft/protocol.js';
import { runTitle } from '../../teaching/catalogue/titles.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import { readRun } from '../../visualizer/source/read-run.js';

const fork = defineProtocol<object>({ ...raft, name: 'mine', forkOf: 'raft' } as never);

/** Returns a run as the page shows it, after it has been embedded and read again. */
function shown(scenario: string, settings: object = {}): RunModel {
  const engine = new LiveEngine();
  engine.registerFork('mine.ts', () => ({ exported: [fork], nodeProperties: {} }));
  const repro = { format: 'splitbrain-repro', version: 1, scenario, seed: '1', settings };
  const reading = readRun(JSON.parse(runToJson(engine.open(JSON.stringify(repro)))));
  if (!reading.ok) throw new Error(`${scenario} cannot be read`);
  return buildRunModel(reading.record);
}

it.each(['raft/intro', 'raft/given-state'])("a fork has the original's captions in %s", (scenario) => {
  const forked = shown(scenario, { protocol: 'mine.ts' });
  const texts = (model: RunModel): string[] => [...captionsOf(model)].map(({ text }) => text);
  expect(texts(forked)).toEqual(texts(shown(scenario)));
  expect(runTitle(forked.record.header)).toMatch(/^Raft: .*, with mine$/);
});

it("a part that runs a fork has the original's figure", () => {
  const model = shown('caching/raft-leader-crash', { protocol: 'mine.ts', 'budget.events': '200' });
  expect(model.parts.find(({ name }) => name === 'db')?.protocol).toBe('mine');
  expect(nodeGroups(model).find(({ part }) => part === 'db')?.protocol).toBe('raft');
});

it('no caption says that a candidate cannot win, if the deposed leader votes for it', () => {
  const stale = {
    state: JSON.stringify({ n1: '1 1, leader', n2: '1 1', n3: '1' }),
    nodeOptions: JSON.stringify({ n3: { electionTimeoutMsMin: 50, electionTimeoutMsMax: 50 } }),
  };
  const deposal = (bug: string): string | undefined =>
    captionsOf(shown('raft/given-state', { ...stale, bug })).find(({ text }) => text.includes('steps down'))?.text;
  expect(deposal('none')).toContain('too old to win');
  expect(deposal('skips-log-check')).toBe('n1 learns of the newer term 2 and steps down as leader.');
});
