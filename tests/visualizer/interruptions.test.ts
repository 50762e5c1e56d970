import { describe, expect, it } from 'vitest';
import { ms } from '../../engine/index.js';
import { captionsOf, scanFrom, type Caption } from '../../analysis/report/model/captions/captions.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import { placeOfEvent } from '../../visualizer/interactive/manual-actions.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import { captionStops, type Stop } from '../../visualizer/playback/caption-stops.js';
import { withLeaderFailure } from '../../visualizer/playback/with-leader-failure.js';
import { runModelOf } from '../analysis/report/run-model-of.js';
import { sampled } from '../optional.js';

const engine = new LiveEngine();

function open(scenario: string, settings: object = {}): RunModel {
  return buildRunModel(
    engine.open(JSON.stringify({ format: 'splitbrain-repro', version: 1, scenario, seed: '1', settings })),
  );
}

const stopsOf = (model: RunModel): Caption[] => captionsOf(model).filter(({ isStop }) => isStop);
const linesOf = (stops: readonly Caption[]): string => stops.map(({ text }) => text).join('\n');

/** Returns the positions at which a remote waits. */
function positionsOf(model: RunModel): Required<Stop>[] {
  const stops = captionStops(model, (cursor) => scanFrom(model, cursor));
  return stopsOf(model).map(({ at }) => stops.after(at - 1, 0) as Required<Stop>);
}

/** Returns the run that a remote plays to the end. */
function lectureOf(model: RunModel): RunModel {
  const repro = withLeaderFailure(model, positionsOf(model).at(-2)!.time + 1);
  return repro === null ? model : buildRunModel(engine.open(repro));
}

/** Applies an action at a position, and returns the new branch with the sentences of its stops from there on. */
function interrupt(model: RunModel, { at, time }: Required<Stop>, action: PageAction) {
  const { record, sameEvents } = engine.change(model.record.repro!, placeOfEvent(model.events[at], time), [action]);
  const branch = buildRunModel(record);
  const stops = stopsOf(branch).filter((stop) => stop.at >= sameEvents);
  return { branch, sameEvents, stops, told: linesOf(stops) };
}

const WRITE = { request: 'write', args: { key: 'x', value: 42 } };
const INTRODUCTIONS = [
  { protocol: 'raft', settings: { until: '2200ms' }, request: WRITE },
  { protocol: 'zab', settings: { until: '2200ms' }, request: WRITE },
  { protocol: 'paxos', request: { request: 'propose', args: { value: 'C' } } },
  { protocol: 'bully', settings: { until: '1500ms' }, request: { request: 'elect', args: {} } },
  { protocol: 'quorum', request: WRITE },
  { protocol: 'two-phase-commit', request: { request: 'begin', args: { no: [] } } },
  { protocol: 'pbft', request: WRITE },
  { protocol: 'two-generals' },
  { protocol: 'byzantine-generals' },
];

describe.each(sampled(INTRODUCTIONS, { every: 4, from: 2 }))(
  'at every stop of $protocol/intro',
  ({ protocol, settings, request }) => {
    const lecture = (): RunModel => lectureOf(open(`${protocol}/intro`, settings));

    it('a crash is told, and so are the next leader and the result', () => {
      const model = lecture();
      for (const position of positionsOf(model)) {
        const running = [...model.states.at(position.at)].filter(([, { status }]) => status === 'up');
        const leader = running.find(([, { role }]) => role !== null && model.roles.get(role.name)?.leads);
        const [target] = leader ?? running[0]!;
        const { branch, sameEvents, stops, told } = interrupt(model, position, { do: 'crash', target });
        expect.soft(told).toMatch(new RegExp(`${target}.* (crash|is down)`));
        expect.soft(stops.at(-1)!.kind, told).toMatch(/conclusion|violation/);
        const victory = branch.events
          .slice(sameEvents)
          .find(({ name = '' }) => /^became-(leader|coordinator)/.test(name));
        if (victory) expect.soft(told).toMatch(new RegExp(`${victory.node}.* (becomes|established|takes over from)`));
      }
    });

    if (request === undefined) return;

    it('a request is told, and so is its result', () => {
      const model = lecture();
      const client = `c${model.clients.length + 1}`;
      const answer = `${client}(’s request| gives up)`;
      const result = protocol === 'bully' ? `${answer}|election|coordinator` : answer;
      for (const position of positionsOf(model)) {
        const { told } = interrupt(model, position, { do: 'request', client, ...request });
        expect.soft(told, `at ${position.time} µs`).toMatch(new RegExp(`${client} sends the request[^]*(${result})`));
      }
    });
  },
);

it.each([
  ['raft', /commits it[^]*The leader n1 crashes[^]*leader of term 2[^]*n1 restarts[^]*n1 .* follows the new leader/],
  ['zab', /commits it[^]*The leader n3 crashes[^]*leader of epoch 2[^]*n3 restarts[^]*n3 .* follows n2/],
])('%s/intro goes on to a failure of its leader within 25 presses, with the same past', (protocol, story) => {
  const original = open(`${protocol}/intro`);
  const lecture = lectureOf(original);
  expect(linesOf(stopsOf(lecture))).toMatch(story);
  expect(stopsOf(lecture).length).toBeLessThanOrEqual(25);
  const { beginsAt } = lecture.faults[0]!;
  expect(lecture.events.slice(0, beginsAt)).toEqual(original.events.slice(0, beginsAt));
  expect(lectureOf(lecture)).toBe(lecture);
});

it('continues a run after a crash at its end, with a repro that gives the same run', () => {
  const model = open('raft/intro', { until: '600ms' });
  const { branch, sameEvents, told } = interrupt(model, positionsOf(model).at(-1)!, { do: 'crash', target: 'n1' });
  expect(branch.events.slice(0, sameEvents)).toEqual(model.events);
  expect(told).toContain('becomes the leader of term 2');
  expect(engine.open(branch.record.repro!).footer.digest).toBe(branch.record.footer.digest);
});

it.each([
  { when: 'idle', atMs: 280, target: 'n1', story: /appends entry 3 \(x=42\)[^]*x=42\), so n1 commits[^]*42” succeeds/ },
  { when: 'busy', atMs: 220, target: 'n1', story: /appends entry 3 \(x=42\)[^]*x=42\), so n1 commits[^]*42” succeeds/ },
  { when: 'idle', atMs: 280, target: 'n2', story: /n2 cannot serve “write x=42”[^]*42” fails/ },
])('follows a write to $target by a client that is $when', ({ atMs, target, story }) => {
  const interventions = [{ do: 'request', client: 'c1', target, ...WRITE, afterTime: ms(atMs) }] as const;
  expect(linesOf(stopsOf(runModelOf('raft/intro', {}, { interventions })))).toMatch(story);
});

it('does not suggest that an unanswered read has an effect', () => {
  const interventions = [
    { do: 'partition', shape: { isolate: 'n1' }, afterTime: ms(280) },
    { do: 'request', client: 'c2', target: 'n1', request: 'read', args: { key: 'x' }, afterTime: ms(280) },
  ] as const;
  const model = runModelOf('raft/intro', { until: '1500ms' }, { interventions });
  expect(linesOf(stopsOf(model))).toContain('c2 gives up on “read x”, which got no answer.');
});

it('calls a bully that cannot reach the coordinator a second coordinator', () => {
  const model = open('bully/intro');
  const { told } = interrupt(model, positionsOf(model)[7]!, { do: 'partition', shape: { isolate: 'n4' } });
  expect(told).toContain('n5 becomes a second coordinator');
});

it('stops at the ballots of both duelling proposers, and at their rejections', () => {
  expect(linesOf(stopsOf(runModelOf('paxos/duelling-proposers', { until: '100ms' })))).toMatch(
    /n1 wants to propose “a”[^]*n3 wants to propose “b”[^]*rejects ballot 1\.n1[^]*rejects ballot 2\.n3/,
  );
});

it('stops at the votes of the participants that become blocked, and at their release', () => {
  expect(linesOf(stopsOf(open('two-phase-commit/intro')))).toMatch(
    /returns commit[^]*votes Yes[^]*are blocked[^]*n2 is no longer blocked[^]*The last blocked participant/,
  );
});
