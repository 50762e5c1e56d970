import { describe, expect, it, vi } from 'vitest';
import { ms } from '../../../engine/index.js';
import { withSettings } from '../../../harness/index.js';
import { narrations } from '../../../protocols/narrations.js';
import { captionsOf } from '../../../analysis/report/model/captions/captions.js';
import { runModelOf } from '../../analysis/report/run-model-of.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { falseSentences } from '../endings/false-sentences.js';
import { MEANINGS } from '../endings/meanings.js';
import type { PlayedRun } from '../endings/played-run.js';
import { sampled } from '../../optional.js';
import { CLAIMS } from './claims.js';
import { falseClaims } from './false-claims.js';
import { playWith, singleFaults } from './single-faults.js';

/** For each introduction, the end of its story and the time that the run then has to recover, in milliseconds. */
const INTRODUCTIONS = [
  { protocol: 'raft', storyMs: 280, untilMs: 900 },
  { protocol: 'zab', storyMs: 220, untilMs: 900 },
  { protocol: 'paxos', storyMs: 400, untilMs: 1_000 },
  { protocol: 'bully', storyMs: 220, untilMs: 600 },
  { protocol: 'quorum', storyMs: 260, untilMs: 500 },
  { protocol: 'two-generals', storyMs: 200, untilMs: 200 },
  { protocol: 'two-phase-commit', storyMs: 400, untilMs: 600 },
];

function* withEachFault({ protocol, storyMs, untilMs }: (typeof INTRODUCTIONS)[number]): Generator<PlayedRun> {
  const scenario = withSettings(named(`${protocol}/intro`), { until: `${untilMs}ms` });
  const faults = singleFaults(scenario, ms(storyMs));
  const every = Math.ceil(faults.length / 24);
  for (const fault of sampled(faults, { every })) yield playWith(scenario, fault);
}

describe.each(INTRODUCTIONS)('$protocol/intro under every single crash and lost message', (introduction) => {
  const { protocol } = introduction;

  it('claims only what holds, and never stops twice at one sentence', () => {
    let runs = 0;
    for (const played of withEachFault(introduction)) {
      const { model, simulation } = played;
      const wrong = [...falseClaims(model, CLAIMS[protocol]!), ...falseSentences(played, MEANINGS[protocol]!)];
      const stops = captionsOf(model).flatMap(({ isStop, text }) => (isStop ? text : []));
      const repeated = stops.filter((text, i) => stops.indexOf(text) < i);
      expect.soft([...wrong, ...repeated], JSON.stringify(simulation.interventions)).toEqual([]);
      runs++;
    }
    expect(runs).toBeGreaterThan(10);
  });
});

it.each([
  ['raft', 'A majority has stored entry 2 (x=1), so n1 commits it'],
  ['zab', 'A majority has acknowledged transaction 1.1, so n3 commits it'],
  ['paxos', 'n1 learns that A was chosen'],
  ['bully', 'n4 has the highest number'],
  ['quorum', 'W = 2 is reached: x=2 is on n1, so n1 confirms the write'],
  ['two-generals', 'General a waits for no reply to the plan, so he attacks whether or not it arrives'],
  ['two-phase-commit', 'All participants voted Yes, but n1 aborted'],
  ['raft', 'The majority agrees'],
])('a planted caption of %s is caught: %s', (protocol, sentence) => {
  const narration = narrations.get(protocol) as { caption(): string };
  const spy = vi.spyOn(narration, 'caption').mockReturnValue(sentence);
  try {
    const model = runModelOf(`${protocol}/intro`, { until: '200ms' });
    expect(falseClaims(model, CLAIMS[protocol]!).join()).toContain(sentence);
  } finally {
    spy.mockRestore();
  }
});

it.each([
  ['raft', 'commits-old-term-entries', 'n1, which has a planted bug, treats entries 1 and 2 as committed'],
  ['raft', 'truncates-unconditionally', 'although no new entry conflicts'],
  ['raft', 'keeps-old-vote', 'although Raft’s rules allow the vote'],
  ['raft', 'counts-learners', 'although no majority of the voters'],
  ['paxos', 'keeps-own-value', 'although the promise of'],
  ['paxos', 'adopts-last-promise', 'although the promise of'],
  ['paxos', 'counts-promises-not-promisers', 'although no majority has promised'],
  ['paxos', 'accepts-below-promise', 'although it has promised the higher ballot'],
  ['zab', 'counts-acks-not-ackers', 'with acknowledgements only from'],
  ['quorum', 'answers-with-first-reply', 'although R = 2'],
  ['quorum', 'counts-acknowledgements-not-replicas', 'although W = 2'],
])('a caption of %s does not give the bug %s as the rule', (protocol, bug, words) => {
  const { scenario } = named(`${protocol}/intro`).protocol.bugs[bug]!;
  const told = (options: { readonly bug?: string }): string =>
    captionsOf(runModelOf(scenario!, {}, options))
      .map(({ text }) => text)
      .join('\n');
  expect(told({ bug })).toContain(words);
  expect(told({})).not.toContain(words);
});
