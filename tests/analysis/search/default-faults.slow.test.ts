import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario, openRun, runScenario } from '../../../harness/index.js';
import { faultModelNotes } from '../../../harness/run/fault-model-notes.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { NIGHTLY } from '../../optional.js';

/**
 * Only n1 serves requests. The broken one forgets its value in a restart.
 * @param more further members of the protocol
 */
function fixedPrimary(isBroken: boolean, more = {}) {
  const atPrimary =
    (handle) =>
    (node, { ref, args }) =>
      node.id === 'n1' ? node.reply(ref, handle(node.durable, args)) : node.redirect(ref, 'n1');
  const write = (durable, { value }) => {
    durable.value = value;
    return null;
  };
  const protocol = defineProtocol({
    name: 'fixed-primary',
    durable: () => ({ value: null }),
    onStart(node) {
      if (isBroken) node.durable.value = null;
    },
    onRequest: { read: atPrimary(({ value }) => value), write: atPrimary(write) },
    ...more,
  });
  const clients = { count: 3, timeout: '300ms', operations: [{ request: 'write' }, { request: 'read' }] };
  return { protocol, nodes: 3, clients, check: { consistency: 'linearizable', model: 'kv' }, progress: '1s' };
}

/** Two-phase commit with presumed abort. The broken coordinator forgets its commits in a restart. */
function presumedAbort(isBroken: boolean) {
  const protocol = defineProtocol({
    name: 'presumed-abort',
    durable: () => ({ tx: 0, committed: [] }),
    onStart(node) {
      if (isBroken) node.durable.committed = [];
      if (node.id === 'n1') node.setTimer('begin', ms(50));
    },
    onTimer: {
      begin(node) {
        const { tx, committed } = node.durable;
        node.send('n2', { type: 'Decision', tx, outcome: committed.includes(tx) ? 'committed' : 'aborted' });
        node.send('n2', { type: 'Prepare', tx: ++node.durable.tx });
        node.setTimer('begin', ms(50));
      },
    },
    onMessage: {
      Prepare(node, { tx }) {
        node.mark('voted', { tx });
        node.send('n1', { type: 'Yes', tx });
      },
      Yes(node, { tx }) {
        if (tx !== node.durable.tx || node.durable.committed.includes(tx)) return;
        node.durable.committed.push(tx);
        node.mark('committed', { tx });
      },
      Decision: (node, { tx, outcome }) => node.mark(outcome, { tx }),
    },
  });
  const events = { votesYes: { mark: 'voted' }, commits: { mark: 'committed' }, aborts: { mark: 'aborted' } };
  const property = { property: 'atomic commitment', participants: ['n2'], transaction: 'tx', ...events };
  return { protocol, nodes: 2, properties: [property] };
}

const scenarioOf = (system, swarm = {}) =>
  defineScenario({ name: 'test', summary: 'A test.', until: '3s', swarm, ...system });

function campaign(system, seeds: number, swarm = {}) {
  const scenario = scenarioOf(system, { strategies: 'dense', ...swarm });
  const limits = new Set<string>();
  for (let seed = 1; seed <= seeds; seed++) {
    const { repro, checks = [], warnings } = fuzzSeed(scenario, String(seed), { settings: {} });
    if (repro !== null) return { property: repro.property, notes: faultModelNotes(runRepro(scenario, repro)) };
    expect(warnings).toBeUndefined();
    for (const { check, runs } of checks) if (runs === 0) limits.add(check);
  }
  return { limits: [...limits] };
}

describe('a sole primary', () => {
  const OUTAGE = { property: 'progress', notes: [expect.stringContaining('set swarm.permanent: false')] };

  it('passes, and the result says that its loss was not checked', NIGHTLY, () => {
    expect(campaign(fixedPrimary(false), 100)).toEqual({
      limits: expect.arrayContaining(['service while n1 stays down']),
    });
  });

  it('fails if it forgets its value', () => {
    expect(campaign(fixedPrimary(true), 100)).toEqual({ property: 'linearizable', notes: [] });
  });

  it('fails if the scenario asks for permanent outages', () => {
    expect(campaign(fixedPrimary(false), 100, { permanent: true })).toEqual({ property: 'progress', notes: [] });
  });

  it.each([
    ['a timer that nobody sets', { onTimer: { elect() {} } }],
    ['a timer at the backups', { onStart: (node) => node.setTimer('elect', ms(100)), onTimer: { elect() {} } }],
    ['a clock at the backups', { onStart: (node) => void node.monotonic() }],
    ['a handler for broken connections', { transport: 'connection', onConnection: { reset() {} } }],
  ])('fails with %s, which may belong to a broken failover', (_, more) => {
    expect(campaign(fixedPrimary(false, more), 100)).toEqual(OUTAGE);
  });
});

describe('presumed abort', () => {
  it('passes although crashes undo marked commits', () => {
    expect(campaign(presumedAbort(false), 150).property).toBeUndefined();
  });

  it('fails if it forgets its commits', () => {
    expect(campaign(presumedAbort(true), 150)).toEqual({ property: 'atomic commitment', notes: [] });
  });
});

describe('a step whose write is still unsynced at a crash', () => {
  /** n1 does a job at 10 ms, and again after its restart if it `repeats` or the disk lacks the job. */
  function job({ repeats = false, ...more } = {}, disk = {}) {
    const protocol = defineProtocol({
      name: 'job',
      durable: () => ({ isDone: false }),
      onStart(node) {
        if (node.id === 'n2') node.mark('asked', { id: 1 });
        else if (repeats || !node.durable.isDone) node.setTimer('work', ms(10));
      },
      onTimer: {
        work(node) {
          node.durable.isDone = true;
          node.mark('done', { id: 1 });
        },
      },
      ...more,
    });
    const once = { property: 'at most once', sent: { mark: 'asked' }, delivered: { mark: 'done' }, message: 'id' };
    const faults = [{ do: 'crash', target: 'n1', at: '15ms', for: '5ms' }];
    return { protocol, nodes: 2, until: '100ms', disk: { syncLatency: '20ms', ...disk }, faults, properties: [once] };
  }

  const SEEDS = Array.from({ length: 16 }, (_, i) => String(i + 1));
  const verdictsOf = (system, run = runScenario) =>
    new Set(SEEDS.map((seed) => run(scenarioOf(system), { seed }).verdict));

  it.each([
    ['after the run', runScenario],
    ['during the run', (scenario, options) => runScenario(scenario, { ...options, online: true })],
    ['in an interactive run', (scenario, options) => openRun(scenario, options).finish()],
  ])('has no marks if the write is lost, for a check %s', (_, run) => {
    expect(verdictsOf(job(), run)).toEqual(new Set(['ok']));
  });

  it('keeps its marks if the write survives', () => {
    expect(verdictsOf(job({ repeats: true }))).toEqual(new Set(['ok', 'violation']));
  });

  it('keeps its marks exactly if a part of a torn write survives', () => {
    // Without any mark, the run would be undecided.
    expect(verdictsOf(job({}, { torn: 1 }))).toEqual(new Set(['ok']));
  });

  it.each([
    ['its messages do not wait', job({}, { syncBeforeSend: false })],
    ['the protocol syncs by itself', job({ onDisk: { synced() {}, failed() {} } })],
    ['the disk claimed to have synced it', job({}, { syncLatency: '1ms', lyingSync: 1 })],
  ])('keeps its marks if %s', (_, system) => expect(verdictsOf(system)).toContain('violation'));

  it('does not seem to keep a lease that it has released', () => {
    const onStart = (node, { reason }) => {
      if (reason === 'first') node.setTimer('work', ms(node.id === 'n1' ? 10 : 12));
      if (reason === 'first' && node.id === 'n1') node.mark('entered');
    };
    const work = (node) => {
      node.durable.isDone = true;
      node.mark(node.id === 'n1' ? 'left' : 'entered');
    };
    const properties = [{ property: 'mutual exclusion', enter: { mark: 'entered' }, leave: { mark: 'left' } }];
    expect(verdictsOf({ ...job({ onStart, onTimer: { work } }), properties })).toEqual(new Set(['ok']));
  });

  it('gives a note if an invariant remembers it', () => {
    const afterStep = (done, { id, durable }) => (durable.isDone ? void done.add(id) : done.has(id) ? 'undone' : null);
    const invariants = [{ name: 'Stable', says: 'A job stays done.', memory: () => new Set(), afterStep }];
    const notes = SEEDS.flatMap((seed) => faultModelNotes(runScenario(scenarioOf(job({ invariants })), { seed })));
    expect(notes).toContainEqual(expect.stringContaining('read node.synced'));
  });
});
