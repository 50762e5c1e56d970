/*
 * No caption takes back a commit: once a protocol's conclusion could name one, no fault makes it name an earlier one.
 */
import { describe, expect, it } from 'vitest';
import { ms, type HandAction } from '../../../engine/index.js';
import { withSettings } from '../../../harness/index.js';
import { narrations } from '../../../protocols/narrations.js';
import { narratedConclusion } from '../../../analysis/report/model/captions/narration-input.js';
import { narrationOf } from '../../../analysis/report/model/protocol-views.js';
import type { RunModel } from '../../../analysis/report/model/run-model.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { play } from './played-run.js';

interface Commits {
  readonly scenario: string;
  readonly untilMs: number;
  /** Returns a number that grows with the commits that a conclusion names. */
  readonly reach: (conclusion: string) => number;
}

const numbersAfter = (words: RegExp, text: string): number[] =>
  [...text.matchAll(new RegExp(`(?:${words.source}) (\\d+)`, 'gi'))].map(([, number]) => Number(number));
const highestAfter = (words: RegExp) => (text: string) => Math.max(0, ...numbersAfter(words, text));

const COMMITS: Readonly<Record<string, Commits>> = {
  raft: { scenario: 'raft/intro', untilMs: 450, reach: highestAfter(/entry/) },
  zab: {
    scenario: 'zab/intro',
    untilMs: 450,
    reach(text) {
      const [, epoch = 0, counter = 0] = /transaction (\d+)\.(\d+)/i.exec(text) ?? [];
      return 1_000 * Number(epoch) + Number(counter);
    },
  },
  pbft: { scenario: 'pbft/intro', untilMs: 160, reach: highestAfter(/number/) },
  paxos: { scenario: 'paxos/intro', untilMs: 400, reach: (text) => Number(/The value \S+ (is|was) chosen/.test(text)) },
  'two-phase-commit': {
    scenario: 'two-phase-commit/intro',
    untilMs: 300,
    reach: (text) => numbersAfter(/transactions,/, text)[0] ?? text.match(/\d committed/g)?.length ?? 0,
  },
};

/** These conclusions describe what each node stores or has done, or count marks, and call nothing committed. */
const WITHOUT_COMMITS = [
  ...['broadcast', 'bully', 'byzantine-generals', 'caching', 'migration', 'multi-site', 'partitioned-log'],
  ...['quorum', 'sagas', 'shard-router', 'split-brain', 'two-generals'],
];

/** Returns the conclusion after each event that is a step of a node or a fault, without repetitions. */
function conclusionsOf(model: RunModel, from = 0): { readonly at: number; readonly text: string }[] {
  const { conclusion } = narrationOf(model, model.nodes[0]!);
  return model.events
    .flatMap(({ kind, changes }, at) => (at >= from && (changes !== undefined || kind === 'crash') ? at : []))
    .map((at) => ({ at, text: narratedConclusion(model, conclusion, model.nodes[0], at) ?? '' }))
    .filter(({ text }, index, all) => text !== all[index - 1]?.text);
}

/** The faults that can remove every node that knows of a commit. */
function faultsOn(nodes: readonly string[]): (readonly HandAction[])[] {
  const crash = (target: string): HandAction => ({ do: 'crash', target });
  const restart = (target: string): HandAction => ({ do: 'restart', target });
  const wipe = (target: string): HandAction => ({ do: 'crash', target, disk: 'wiped' });
  const apart: HandAction = { do: 'partition', shape: { groups: nodes.map((node) => [node]) } };
  return [
    [apart, ...nodes.map(crash), ...nodes.map(restart)],
    [apart, ...nodes.map(wipe)],
    [...nodes.map(crash), ...nodes.slice(1).map(restart)],
  ];
}

it('every protocol with a conclusion is listed', () => {
  const concluding = [...narrations].filter(([, narration]) => 'conclusion' in narration).map(([name]) => name);
  expect([...Object.keys(COMMITS), ...WITHOUT_COMMITS].toSorted()).toEqual(concluding.toSorted());
});

describe.each(Object.values(COMMITS))('$scenario', ({ scenario: name, untilMs, reach }) => {
  const scenario = withSettings(named(name), { until: `${untilMs}ms` });

  it('takes back no commit, whatever fails right after it', () => {
    const { model } = play(scenario);
    const commits = conclusionsOf(model).filter(
      ({ text }, index, all) => reach(text) > reach(all[index - 1]?.text ?? ''),
    );
    expect(commits).not.toEqual([]);
    for (const { at, text } of commits) {
      const running = model.nodes.filter((node) => model.states.at(at).get(node)!.status === 'up');
      for (const faults of faultsOn(running)) {
        const faulty = play(scenario, (simulation) => {
          simulation.goTo({ time: model.timeOf(at) + 1 });
          for (const fault of faults) simulation.intervene(fault);
        });
        const later = conclusionsOf(faulty.model, at).map((conclusion) => conclusion.text);
        const takenBack = later.filter((next, index) => reach(next) < reach(later[index - 1] ?? text));
        expect.soft(takenBack, `after "${text}" and ${JSON.stringify(faults)}`).toEqual([]);
      }
    }
  });
});

it('Raft’s ending names an entry whose commit only a crashed leader knew', () => {
  const scenario = named('raft/intro');
  const acknowledged = play(scenario).run.result.history.find(({ type }) => type === 'ok')!;
  const { ending } = play(scenario, (simulation) => {
    simulation.goTo({ time: acknowledged.time });
    simulation.intervene({ do: 'end-script' });
    simulation.intervene({ do: 'crash', target: 'n1' });
    simulation.intervene({
      do: 'partition',
      shape: {
        groups: [
          ['n4', 'n5', 'c1'],
          ['n1', 'n2', 'n3'],
        ],
      },
    });
    simulation.goTo({ time: acknowledged.time + ms(1) });
    simulation.intervene({ do: 'request', client: 'c1', request: 'write', args: { key: 'x', value: 9 }, target: 'n4' });
  });
  expect(ending).toContain('The log is committed up to entry 2,');
});
