import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AnyProtocol, Value } from '../../../engine/index.js';
import { scenarioOfHistory } from '../../../analysis/failure-logs/jepsen/history-scenario.js';
import { nemesisFaults } from '../../../analysis/failure-logs/jepsen/nemesis-faults.js';
import { defineScenario } from '../../../harness/index.js';
import { abd } from '../../../protocols/abd/protocol.js';
import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import { quorum } from '../../../protocols/quorum/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { did, historyOf, set, type Step } from './jepsen-events.js';

/** The request and the result of one operation. The result of the k-th operation, counted from 0, is at 2k + 1 seconds. */
const asked = (f: string, request: Value, result: Value): Step[] => [did(f, request), did(f, result)];
const on = (...nodes: string[]): Value => Object.fromEntries(nodes.map((node) => [node, '']));
const ALL = on('n1', 'n2', 'n3');
const one = (f: string, node: string): Step[] => asked(f, 'one', on(node));
const all = (f: string): Step[] => asked(f, 'all', ALL);
const isolate = (f: string): Step[] =>
  asked(f, null, ['isolated', { n1: set('n2', 'n3'), n2: set('n1'), n3: set('n1') }]);

function scheduleOf(operations: readonly Step[][]): string[] {
  return nemesisFaults(historyOf(...operations.flat())).timedFaults.map(({ action, from, to }) => {
    const target = 'target' in action ? ` ${String(action.target)}` : '';
    return `${action.do}${target} from ${from / 1e6}${to === null ? '' : ` to ${to / 1e6}`}`;
  });
}

function replayOf(operations: readonly Step[][], protocol: AnyProtocol = raft, from = 0) {
  return scenarioOfHistory(historyOf(...operations.flat()), { from, length: 100e6, speed: 1, protocol });
}

describe('each fault has its own start and end', () => {
  it.each<[string, Step[][], string[]]>([
    [
      'resume does not start a killed node',
      [one('kill', 'n1'), one('pause', 'n2'), all('resume'), all('start')],
      ['crash n1 from 1 to 7', 'pause n2 from 3 to 5'],
    ],
    [
      'start does not resume a paused node',
      [one('pause', 'n2'), one('kill', 'n1'), all('start'), all('resume')],
      ['pause n2 from 1 to 7', 'crash n1 from 3 to 5'],
    ],
    [
      'a kill ends a pause',
      [one('pause', 'n1'), one('kill', 'n1'), all('start'), all('resume')],
      ['pause n1 from 1 to 3', 'crash n1 from 3 to 5'],
    ],
    [
      'a dead node is neither paused nor killed again',
      [one('kill', 'n1'), one('pause', 'n1'), one('kill', 'n1'), all('start'), all('resume')],
      ['crash n1 from 1 to 7'],
    ],
    ['a start of other nodes leaves a node down', [one('kill', 'n1'), one('start', 'n2')], ['crash n1 from 1']],
    [
      'stop-node lasts until the next start',
      [one('stop-node', 'n1'), all('resume'), all('start-node')],
      ['crash n1 from 1 to 5'],
    ],
    [
      'start- and stop- may be prefixes of a fault',
      [one('start-kill', 'n1'), one('start-pause', 'n2'), all('stop-pause'), all('stop-kill')],
      ['crash n1 from 1 to 7', 'pause n2 from 3 to 5'],
    ],
    [
      'a node is down until all its processes run',
      [one('kill-pd', 'n1'), one('stop-kv', 'n1'), all('start-pd'), all('start-kv'), one('kill-kv', 'n2')],
      ['crash n1 from 1 to 7', 'crash n2 from 9'],
    ],
    [
      'only the request may name the nodes',
      [asked('kill', ['n1'], null), asked('pause', 'n2', 'done'), asked('start', 'all', null)],
      ['crash n1 from 1 to 5', 'pause n2 from 3'],
    ],
    [
      'partitions and crashes do not end each other',
      [
        isolate('start-partition'),
        one('kill', 'n1'),
        all('start'),
        one('kill', 'n2'),
        asked('stop-partition', null, 'network-healed'),
      ],
      ['partition from 1 to 9', 'crash n1 from 3 to 5', 'crash n2 from 7'],
    ],
    [
      'stop ends only what start began',
      [one('kill', 'n2'), asked('start', null, { n1: ['paused', 'java'] }), asked('stop', null, { n1: '', n2: '' })],
      ['crash n2 from 1', 'pause n1 from 3 to 5'],
    ],
    ['a stop without a result still heals', [isolate('start'), [did('stop', null)]], ['partition from 1 to 2']],
    [
      'the end of an unknown fault starts no node',
      [one('kill', 'n1'), all('start-disk-stall'), all('stop-disk-stall')],
      ['crash n1 from 1'],
    ],
    [
      'a removed node stays down until it is added',
      [asked('shrink', null, 'n3'), one('kill', 'n1'), all('start'), asked('grow', null, 'n3')],
      ['crash n3 from 1 to 6', 'crash n1 from 3 to 5'],
    ],
  ])('%s', (_, operations, schedule) => {
    expect(scheduleOf(operations)).toEqual(schedule);
  });

  it('agrees with a model of the processes, for any order of kill, start, pause and resume', async () => {
    const NEXT: Record<string, Record<string, string>> = {
      kill: { up: 'crash', pause: 'crash' },
      start: { crash: 'up' },
      pause: { up: 'pause' },
      resume: { pause: 'up' },
    };
    const step = fc.tuple(fc.constantFrom(...Object.keys(NEXT)), fc.subarray(['n1', 'n2'], { minLength: 1 }));
    const agrees = (steps: [string, string[]][]): void => {
      const { lanes } = replayOf(steps.map(([f, nodes]) => asked(f, null, on(...nodes))));
      for (const node of ['n1', 'n2']) {
        let state = 'up';
        for (const [k, [f, nodes]] of steps.entries()) {
          if (nodes.includes(node)) state = NEXT[f]![state] ?? state;
          const time = (2 * k + 1.5) * 1e6;
          const active = lanes.filter(
            (lane) => lane.node === node && lane.periods.some(({ from, to }) => from < time && time < to),
          );
          expect(active.map(({ kind }) => kind)).toEqual(state === 'up' ? [] : [state]);
        }
      }
    };
    await fc.assert(fc.property(fc.array(step, { maxLength: 12 }), agrees), { seed: 1, numRuns: 200 });
  });

  it('a crash in a history of splitbrain is drawn until its restart', () => {
    const own = (fault: Value): Step[] => [did('start-crash', { says: 'a fault', fault })];
    const { lanes } = replayOf([own({ do: 'crash', target: ['n1', 'n2'] }), own({ do: 'restart', target: 'n1' })]);
    expect(lanes).toEqual([
      { kind: 'crash', node: 'n1', periods: [{ from: 0, to: 1e6 }] },
      { kind: 'crash', node: 'n2', periods: [{ from: 0, to: 100e6 }] },
      { kind: 'restart', node: null, periods: [{ from: 1e6, to: 1e6 }] },
    ]);
  });
});

it('shaped packets become link faults, until the next result', () => {
  const netem = ['delay', '50ms', '10ms', '25%', 'distribution', 'normal', 'loss', '20%', '75%', 'rate', '1mbit'];
  const { faults } = replayOf([
    asked('start-packet', ['one', {}], ['shaped', { n1: set('n2'), n2: null }, 'netem', netem]),
    asked('stop-packet', null, ['reliable', { n1: null, n2: null }]),
  ]);
  const rule = { latency: { normal: { mean: '50 ms', deviation: '10 ms' } }, loss: 0.2, bandwidth: 125_000 };
  expect(faults).toEqual([{ do: 'link', from: 'n1', to: ['n2'], rule, at: '1000 ms', for: '2000 ms' }]);
});

it('the cluster has five nodes, unless the history shows how many it had', () => {
  expect(replayOf([one('kill', 'n2')]).nodeCount).toBe(5);
  expect(replayOf([one('kill', 'n2'), all('start')]).nodeCount).toBe(3);
  expect(replayOf([isolate('start')]).nodeCount).toBe(3);
  expect(replayOf([asked('start-packet', null, ['shaped', ALL, 'netem', ['loss', '5%']])]).nodeCount).toBe(3);
});

it('a node that went down by itself is counted, if the results tell it from a running one', () => {
  const startsOf = (n3: string): number =>
    replayOf([one('kill', 'n1'), asked('start', 'all', { n1: 'started', n2: 'started', n3 })]).unexplainedStarts;
  expect(startsOf('already-running')).toBe(1);
  expect(startsOf('started')).toBe(0);
});

describe('changes of membership', () => {
  const GROW_AND_SHRINK = [all('resume'), asked('grow', null, 'n3'), asked('shrink', null, 'n1')];

  it.each<[string, AnyProtocol, object, object[]]>([
    [
      'raft',
      raft,
      { voters: ['n1', 'n2'] },
      [
        { request: 'addServer', args: { server: 'n3' } },
        { request: 'removeServer', args: { server: 'n1' } },
      ],
    ],
    [
      'multi-paxos',
      multiPaxos,
      { configuration: ['n1', 'n2'] },
      [
        { request: 'reconfigure', args: { configuration: ['n1', 'n2', 'n3'] } },
        { request: 'reconfigure', args: { configuration: ['n2', 'n3'] } },
      ],
    ],
    [
      'quorum',
      quorum,
      { ring: ['n1', 'n2'] },
      [
        { request: 'join', args: { node: 'n3' } },
        { request: 'leave', args: { node: 'n1' } },
      ],
    ],
  ])('become the requests of %s', (_, protocol, options, requests) => {
    expect(replayOf(GROW_AND_SHRINK, protocol).membership).toMatchObject({ options, requests, times: [2e6, 4e6] });
  });

  it('before the window decide who is a member at first', () => {
    const { membership } = replayOf(GROW_AND_SHRINK, raft, 6e6);
    expect(membership).toMatchObject({ options: { voters: ['n2', 'n3'] }, requests: [] });
  });

  it('are counted as skipped if the protocol has none, and then stop no node', () => {
    const { faults, untold, membership } = replayOf(GROW_AND_SHRINK, abd);
    expect([faults, membership.outsiders]).toEqual([[], []]);
    expect(untold.map(({ why }) => why)).toEqual([
      'grow: abd cannot change its members',
      'shrink: abd cannot change its members',
    ]);
  });

  it('are replayed only if the cluster acknowledged them', () => {
    const { membership, untold } = replayOf([
      asked('add-server', 'n5', null),
      asked('add-server', 'n4', 'OK'),
      asked('remove-server', 'n1', 'busy'),
      asked('leave', { remove: 'n2', using: 'n1' }, [{ remove: 'n2', using: 'n1' }, { n1: 'OK' }]),
      asked('grow', null, 'no-nodes-available-to-add'),
      asked('shrink', null, 'nil\tindeterminate: Connection refused'),
    ]);
    expect(membership.requests.map(({ args }) => args)).toEqual([{ server: 'n4' }, { server: 'n2' }]);
    expect(membership.outsiders).toEqual(['n4', 'n5']);
    expect(untold.map(({ why }) => why)).toEqual([
      'add-server got no reply or an error, so its effect is unknown',
      'remove-server was refused: busy',
      'shrink got no reply or an error, so its effect is unknown',
    ]);
  });
});

describe('every operation is counted', () => {
  it('as replayed, without effect or skipped', () => {
    const { nemesis, untold } = replayOf([
      one('kill', 'n1'),
      all('resume'),
      asked('kill', 'primaries', {}),
      asked('check-clock-offsets', null, null),
      asked('kill', 'one', 'one'),
      asked('pause', 'one', { n2: 'failed' }),
      asked('transfer-leader', null, 'n2'),
      all('stop-disk-stall'),
      asked('stop', null, 'latency-removed'),
    ]);
    expect(nemesis).toEqual({ replayed: 1, withoutEffect: 3, skipped: 5 });
    expect(untold).toEqual([
      { at: 9, why: 'kill does not say which nodes it affected' },
      { at: 11, why: 'pause failed on a node, and is replayed only on the others' },
      { at: 13, why: 'transfer-leader has no equivalent fault' },
      { at: 15, why: 'stop-disk-stall has no equivalent fault' },
      { at: 17, why: 'stop does not say which fault it ended' },
    ]);
  });

  it('and any operations give a valid scenario', async () => {
    // oxfmt-ignore
    const f = fc.constantFrom('kill', 'start', 'stop', 'pause', 'resume', 'restart', 'start-partition', 'stop-partition',
      'start-packet', 'bump', 'strobe-clock', 'reset', 'grow', 'shrink', 'leave', 'bitflip', 'stop-node');
    // oxfmt-ignore
    const value = fc.constantFrom<Value>(null, 'all', 'n2', 'OK', 'network-healed', 7, [], {}, ['n1'], ALL, set('n1'),
      { n1: null }, { n1: 250 }, { n1: ['killed', 'java'] }, { n1: set('n2') }, { n1: set() }, ['isolated', {}],
      { n1: { delta: 4, period: 500, duration: 9 } }, { n1: { delta: 4, period: 0, duration: 1 } }, ['shaped', null],
      ['shaped', { n1: set('n2') }, 'netem', ['loss', '5%']], ['shaped', { n1: set('n2') }, 'netem', ['delay']]);
    const isValid = (steps: [string, Value][]): void => {
      const { faults, nodeCount, nemesis, untold } = replayOf(steps.map(([name, result]) => asked(name, null, result)));
      expect(nemesis.replayed + nemesis.withoutEffect + untold.length).toBe(steps.length);
      defineScenario({ protocol: raft, name: 'any', summary: 'Any.', nodes: nodeCount, until: '100s', faults });
    };
    await fc.assert(fc.property(fc.array(fc.tuple(f, value), { maxLength: 8 }), isValid), { seed: 1, numRuns: 300 });
  });
});
