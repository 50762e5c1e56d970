import { describe, expect, it } from 'vitest';
import { Simulation } from '../../engine/index.js';
import { protocolNamed, runScenario, withSettings, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { sabotages } from './sabotages.js';

function notChecked(name: string, changes: object = {}): Record<string, string> {
  const settings = Object.fromEntries(Object.entries(changes).map(([path, value]) => [path, JSON.stringify(value)]));
  const { result } = runScenario(withSettings(scenarioNamed(name) as Scenario, settings), { seed: '1' });
  return Object.fromEntries(result.invariantsNotChecked.map(({ check, reason }) => [check, reason]));
}

describe('a run in which nothing happens', () => {
  /** These invariants compare state that every node has from the start. */
  const ALWAYS_CHECKED = [
    'State Fits Role',
    'Latest Configuration In Force',
    'One Primary Per Epoch',
    'everybody learns',
  ];

  it.each([...Object.keys(sabotages), 'two-generals'])('checks no invariant of %s', (name) => {
    const protocol = protocolNamed(name);
    const result = new Simulation({ protocol, nodes: 3, seed: '1', until: 1 }).run();
    const listed = [...ALWAYS_CHECKED, ...result.invariantsNotChecked.map(({ check }) => check)];
    expect(protocol.invariants!.map((one) => one.name).filter((one) => !listed.includes(one))).toEqual([]);
  });
});

describe('an invariant is listed as not checked', () => {
  it.each<[string, object, string, string]>([
    ['primary-backup/happy-path', { 'options.fencing': 'none' }, 'Same State', 'options.fencing is "none"'],
    [
      'primary-backup/happy-path',
      { 'options.mode': 'asynchronous' },
      'Acknowledged Writes Survive',
      'options.mode is "asynchronous"',
    ],
    [
      'primary-backup/happy-path',
      { 'options.mode': 'semi-synchronous', 'options.acknowledgements': 0 },
      'Acknowledged Writes Survive',
      'the primary and options.acknowledgements backups are not a majority',
    ],
    ['transactions/snapshot', {}, 'no conflicting locks', 'options.concurrency is "snapshot"'],
    [
      'two-phase-commit/happy-path',
      { 'options.repairedAfterMs': null },
      'AC5 termination',
      'options.repairedAfterMs is not set',
    ],
    [
      'two-phase-commit/happy-path',
      {
        'options.repairedAfterMs': 0,
        until: '1s',
        faults: [{ do: 'link', types: ['Commit'], rule: { hold: true }, at: 0 }],
      },
      'AC5 termination',
      'the run ended before a decision was due',
    ],
    ['leases/service-restart', { 'options.clocksKept': false }, 'one valid lease', 'options.clocksKept is false'],
    ['split-brain/quorum', { 'options.quorum': false }, 'a majority elects', 'options.quorum is false'],
    [
      'bully/coordinator-crash',
      { until: '1500ms' },
      'everybody settles',
      'the run ended before the nodes had time to settle',
    ],
    ['raft/happy-path', { until: '1s' }, 'Leader Completeness', 'no leader was elected after an entry was committed'],
  ])('in %s with %j: %s', (scenario, settings, invariant, reason) => {
    expect(notChecked(scenario, settings)[invariant]).toBe(reason);
  });
});

describe('a storm', () => {
  it.each<[string, string[]]>([
    ['raft', ['Snapshots Keep Up']],
    ['multi-paxos', []],
    ['paxos', []],
    ['abd', []],
    ['primary-backup', []],
    ['transactions', ['snapshots stay']],
    ['two-phase-commit', []],
    ['three-phase-commit', []],
    ['leases', []],
    ['split-brain', []],
    ['bully', []],
    ['lcr', []],
  ])('of %s exercises all invariants except %j', (protocol, others) => {
    expect(Object.keys(notChecked(`${protocol}/stormy`))).toEqual(others);
  });
});
