import type { CanaryBug } from './canary.js';

type Fields = Readonly<Record<string, unknown>>;

/** A system that is broken only under one field of a scenario. */
export interface Row {
  readonly bug: CanaryBug;
  /** The fields without which the bug cannot show. */
  readonly under: Fields;
  /** The nearest scenario in which the bug does not show. Default: one without any fault. */
  readonly without?: Fields;
}

const NO_FAULTS = { families: [], permanent: false, disk: false };
const CRASHES = { ...NO_FAULTS, families: ['crash'] };
const LINKS = { ...NO_FAULTS, families: ['link'] };
const LOST_WRITES = { lostWrites: true, tornWrites: false, reorderedWrites: false, failedSyncs: false };
const CONNECTIONS = { network: { latency: { constant: '1ms' }, transport: 'connection' } };
const RESTART_ALL = { faults: [{ do: 'crash', target: 'all', at: '100ms', for: '10ms' }] };

export const PLAIN = { swarm: NO_FAULTS };

/** Returns the row of a key in `swarm` that is added to a base, which is also the scenario without it. */
function adding(bug: CanaryBug, key: Fields, base: Fields = NO_FAULTS, others: Fields = {}): Row {
  return { bug, under: { ...others, swarm: { ...base, ...key } }, without: { ...others, swarm: base } };
}

function checking(bug: CanaryBug, check: Fields, others: Fields = {}): Row {
  return { bug, under: { ...others, ...check }, without: others };
}

const ofFamily = (bug: CanaryBug, family: string): Row => adding(bug, { families: [family] });
const ofKind = (bug: CanaryBug, kind: string, family = kind, others = {}): Row =>
  adding(bug, { families: [family], kinds: [kind] }, NO_FAULTS, others);
const ofStrategy = (bug: CanaryBug, name: string, families = ['crash', 'link'], more = {}): Row =>
  adding(bug, { strategies: name, families, ...more });
const ofEnding = (bug: CanaryBug, name: string, more = {}): Row =>
  adding(bug, { endings: [name], ...more }, { ...NO_FAULTS, families: ['crash', 'partition'], endings: ['heal'] });
const tolerating = (bug: CanaryBug, fault: string): Row =>
  adding(
    bug,
    { tolerates: { ...LOST_WRITES, [fault]: true } },
    { ...CRASHES, disk: undefined, tolerates: LOST_WRITES },
  );

const upgrade = (more = {}): Fields => ({ upgrade: { options: { version: 2 }, rollback: 'never', ...more } });
const workload = (...operations: Fields[]): Fields => ({ operations });
const twins = { families: ['byzantine'], strategies: 'twins' };

/** The rows by the path of their field. An entry of a list such as `swarm.kinds` is a field of its own. */
export const ROWS: Readonly<Record<string, Row>> = {
  faults: checking('fears-restart', RESTART_ALL),
  network: checking('fears-loss', { network: { latency: { constant: '1ms' }, loss: 0.05 } }),
  clocks: checking('fears-clock', { clocks: { offsetMax: '1s' } }),
  disk: checking('fears-slow-sync', { disk: { syncLatency: { constant: '300ms' } } }),
  membership: checking(
    'fears-administrator',
    { membership: { remove: { request: 'administer', args: { node: '$node' } } } },
    { swarm: CRASHES, hasVoters: true },
  ),

  check: checking(
    'repeats-ids',
    { check: { consistency: 'linearizable', model: 'unique-ids' } },
    workload({ request: 'generate' }),
  ),
  finalReads: {
    bug: 'drops-elements',
    under: {
      ...workload({ request: 'add', args: { value: '$unique' } }),
      check: { workload: 'set-full' },
      finalReads: true,
    },
    without: workload({ request: 'add', args: { value: '$unique' } }),
  },
  properties: checking('marks-trouble', {
    properties: [{ property: 'always', holds: { not: { mark: 'trouble' } } }],
  }),
  progress: { bug: 'starts-slowly', under: RESTART_ALL, without: { ...RESTART_ALL, progress: undefined } },
  availability: checking('refuses-half', { availability: 0.9 }),
  recovery: checking('refuses-half', { recovery: { within: '300ms' } }, RESTART_ALL),
  strict: checking('answers-late', { strict: true }),

  'swarm.families.crash': ofFamily('fears-restart', 'crash'),
  'swarm.families.pause': ofFamily('fears-delay', 'pause'),
  'swarm.families.partition': ofFamily('fears-loss', 'partition'),
  'swarm.families.link': ofFamily('fears-loss', 'link'),
  'swarm.families.clock': ofFamily('fears-clock', 'clock'),
  'swarm.families.disk': ofFamily('fears-bad-disk', 'disk'),
  'swarm.families.fsync': ofFamily('fears-failed-sync', 'fsync'),
  'swarm.families.membership': ofFamily('fears-restart', 'membership'),
  'swarm.families.shutdown': ofFamily('fears-restart', 'shutdown'),
  'swarm.families.byzantine': ofFamily('fears-duplicate', 'byzantine'),

  'swarm.kinds.crash': ofKind('fears-restart', 'crash'),
  'swarm.kinds.pause': ofKind('fears-delay', 'pause'),
  'swarm.kinds.slow': ofKind('fears-delay', 'slow', 'pause'),
  'swarm.kinds.partition': ofKind('fears-loss', 'partition'),
  'swarm.kinds.link': ofKind('fears-loss', 'link'),
  'swarm.kinds.reset': ofKind('fears-reset', 'reset', 'link', CONNECTIONS),
  'swarm.kinds.clock': ofKind('fears-clock', 'clock'),
  'swarm.kinds.disk': ofKind('fears-bad-disk', 'disk'),
  'swarm.kinds.fsync': ofKind('fears-failed-sync', 'fsync'),
  'swarm.kinds.shutdown': ofKind('fears-restart', 'shutdown'),

  'swarm.permanent': adding('needs-all', { permanent: true }, CRASHES),
  'swarm.wipes': adding('fears-amnesia', { wipes: true }, CRASHES),
  'swarm.disk': adding('fears-half-write', { disk: true }, CRASHES),
  'swarm.powerCutsAfter': adding('fears-half-write', { powerCutsAfter: ['written'], disk: undefined }, CRASHES),
  'swarm.tolerates.lostWrites': adding('fears-amnesia', { tolerates: LOST_WRITES }, CRASHES),
  'swarm.tolerates.tornWrites': tolerating('fears-half-write', 'tornWrites'),
  'swarm.tolerates.reorderedWrites': tolerating('fears-half-write', 'reorderedWrites'),
  'swarm.tolerates.slowSyncs': tolerating('fears-slow-sync', 'slowSyncs'),
  'swarm.tolerates.failedSyncs': tolerating('fears-failed-sync', 'failedSyncs'),
  'swarm.upgrade.options': adding('fears-version-2', upgrade()),
  'swarm.upgrade.version': adding('fears-version-2', upgrade({ options: undefined, version: 'second' })),
  'swarm.upgrade.nodes': adding('fears-version-2', upgrade({ nodes: 'last' })),
  'swarm.upgrade.rollback': adding('fears-rollback', upgrade({ rollback: 'always' }), { ...NO_FAULTS, ...upgrade() }),

  'swarm.endings.heal': adding('fears-restart', { families: ['crash'], endings: ['heal'] }),
  'swarm.endings.idle': adding('fears-idleness', { families: ['crash'], endings: ['idle'] }),
  'swarm.endings.crash': ofEnding('needs-all', 'crash', { permanent: true }),
  'swarm.endings.deaf': ofEnding('needs-all', 'deaf'),
  'swarm.endings.partial-partition': ofEnding('needs-all', 'partial-partition'),

  'swarm.duplicates': adding('fears-duplicate', { duplicates: true }, { ...LINKS, duplicates: false }),
  'swarm.late': adding('fears-late-message', { families: ['link'], late: true }),
  'swarm.requests': adding('fears-administrator', { requests: [{ request: 'administer' }] }),
  'swarm.byzantine': adding('fears-duplicate', { byzantine: 1 }),
  'swarm.twinOptions': adding('fears-other-version', { twinOptions: { version: [2] } }, { ...NO_FAULTS, ...twins }),
  'swarm.nodesMin': adding('fears-small-cluster', { nodesMin: 3 }, { ...NO_FAULTS, nodesMin: 5 }),
  'swarm.options': adding('fears-version-2', { options: { version: [1, 2] } }),
  'swarm.nodeOptions': adding('fears-other-version', { nodeOptions: { version: [1, 2] } }),

  'swarm.strategies.dense': ofStrategy('fears-restart', 'dense'),
  'swarm.strategies.uniform': ofStrategy('fears-restart', 'uniform'),
  'swarm.strategies.walk': ofStrategy('fears-restart', 'walk'),
  'swarm.strategies.calm': ofStrategy('fears-restart', 'calm'),
  'swarm.strategies.phases': ofStrategy('fears-restart', 'phases'),
  'swarm.strategies.chaos': ofStrategy('fears-restart', 'chaos'),
  'swarm.strategies.pressure': ofStrategy('fears-restart', 'pressure'),
  'swarm.strategies.overtake': ofStrategy('fears-amnesia', 'overtake', ['link']),
  'swarm.strategies.sweep': ofStrategy('fears-restart', 'sweep'),
  'swarm.strategies.outlast': ofStrategy('fears-restart', 'outlast'),
  'swarm.strategies.repeat': ofStrategy('fears-restart', 'repeat'),
  'swarm.strategies.barrier': ofStrategy('fears-clock', 'barrier', ['link']),
  'swarm.strategies.storage': ofStrategy('fears-restart', 'storage', ['crash'], { disk: undefined }),
  'swarm.strategies.twins': ofStrategy('fears-duplicate', 'twins', ['byzantine']),
};

/** The fields that only programs can use. Each test has a broken program and its correct twin. */
export const ROWS_OF_PROGRAMS: Readonly<Record<string, string>> = {
  'swarm.tolerates.splitWrites': 'harness/every-field/programs.test.ts',
  'swarm.strategies.interrupt': 'analysis/search/strategies/interrupt.test.ts',
  'swarm.strategies.self-model': 'programs/web/self/self.test.ts',
  'swarm.families.failover': 'programs/web/services/postgres/command.test.ts',
  'swarm.kinds.failover': 'programs/web/services/postgres/command.test.ts',
};

/** The fields that describe the system, its workload or the report, or that only limit faults and checks. */
// oxfmt-ignore
export const FIELDS_WITHOUT_DEMAND = [
  'name', 'summary', 'teaches', 'importedFrom', 'published', 'nodes', 'parts', 'groupSize', 'standby', 'zones', 'options', 'nodeOptions', 'state', 'bug',
  'clients', 'script', 'survivable', 'continueAfterViolation', 'until', 'stopAt', 'budget', 'history', 'latencyWindow', 'allowStuck',
  'notChecked', 'expects', 'swarm.faultsMax', 'swarm.strategies.as-written',
];
