// The law that a fault is in effect exactly from its start to its end. `expectedAt` is plain arithmetic on a plan, and
// `mismatches` compares it with what the nodes have observed.

import * as fc from 'fast-check';
import type { FaultKindName } from '../../../../engine/faults/fault.js';
import { ms, type FaultInput } from '../../../../engine/index.js';
import type { Observation } from './witness.js';

/** The node that gets the faults, and the one that receives its pings. */
export interface Cast {
  readonly victim: string;
  readonly peer: string;
  readonly isStandby?: boolean;
  /** The victim's label before any upgrade. */
  readonly label?: string;
}

/** Faults begin and end only at multiples of this time. Each period is examined in its second half. */
export const PERIOD = ms(200);
export const PERIODS = 6;
export const UNTIL = PERIODS * PERIOD;
export const LATENCY = ms(1);
const SLOW_STEP = ms(15);
const SLOW_SYNC = ms(40);

/** The forms in which each kind is tested. A kind that the witness cannot notice must still leave the others alone. */
export const FORMS: Readonly<Record<FaultKindName, (cast: Cast) => object[]>> = {
  clock: () => [
    { driftPpm: 250_000 },
    { driftPpm: -200_000 },
    { jump: ms(3000) },
    { jump: ms(-700), driftPpm: 100_000 },
  ],
  crash: () => [{}, { scope: 'process' }, { disk: 'wiped' }],
  disk: () => [{ how: 'full' }, { how: 'slow', syncLatency: { constant: SLOW_SYNC } }, { how: 'corrupt' }],
  failover: () => [{}],
  fsync: () => [{}],
  heal: () => [{}, { name: 'one-way' }],
  'hold-syncs': () => [{}],
  link: ({ victim }) =>
    [{ hold: true }, { loss: 1 }, { latency: { constant: ms(7) } }, { latency: { constant: ms(4) } }].map((rule) => ({
      from: victim,
      rule,
    })),
  partition: ({ victim, peer }) => [
    { shape: { isolate: victim } },
    { shape: { from: victim, to: peer }, name: 'one-way' },
  ],
  pause: () => [{}],
  promote: () => [{}],
  reconfigure: ({ peer }) => [{ change: 'setVoters', nodes: peer, via: peer }],
  rejoin: () => [{}],
  replace: () => [{ spare: ['s1', 's2', 's3'] }],
  reset: ({ victim }) => [{ from: victim }],
  restart: () => [{}],
  resume: () => [{}],
  shutdown: () => [{}],
  slow: () => [{ processing: { constant: SLOW_STEP } }],
  start: () => [{}],
  stop: () => [{}],
  twin: () => [{ options: { label: 'twin' }, amnesia: true }, { options: { label: 'twin' } }],
  upgrade: () => [{ options: { label: 'second' } }, { options: { label: 'third' } }, { rollback: true }],
  withhold: ({ victim }) => [{ from: victim }],
};

const WITHOUT_TARGET = ['heal', 'link', 'partition', 'reconfigure', 'reset', 'withhold'];

/** Generates plans with one fault of each of these kinds. They nest, overlap, touch or never end. */
export function plans(kinds: readonly FaultKindName[], cast: Cast): fc.Arbitrary<FaultInput[]> {
  const faultOf = (kind: FaultKindName) =>
    fc
      .record({
        form: fc.constantFrom(...FORMS[kind](cast)),
        start: fc.integer({ min: 1, max: 3 }),
        length: fc.constantFrom(1, 1, 2, 3, undefined),
      })
      .map(({ form, start, length }) => ({
        do: kind,
        ...(!WITHOUT_TARGET.includes(kind) && { target: cast.victim }),
        ...form,
        at: start * PERIOD,
        ...(length !== undefined && { for: length * PERIOD }),
      }));
  return fc.tuple(...kinds.map(faultOf));
}

/** The kinds that each repair ends. */
const REPAIRS = {
  restart: ['crash', 'shutdown'],
  start: ['crash', 'shutdown', 'stop'],
  resume: ['pause'],
  heal: ['partition'],
};
const OUTAGES = ['crash', 'shutdown', 'stop', 'pause'];

/** Returns the faults that are in effect at a time, oldest first. */
function activeAt(plan, time, { isStandby = false }: Partial<Cast> = {}) {
  let active = [];
  let hasJoined = !isStandby;
  let isDown = isStandby;
  const updateStatus = (): void => {
    const outages = active.filter((fault) => OUTAGES.includes(fault.do));
    // A pause keeps a node as it is, whether up or down.
    if (outages.length === 0) isDown = !hasJoined;
    else if (outages.some((fault) => fault.do !== 'pause')) isDown = true;
  };
  for (let now = 0; now <= time; now += PERIOD) {
    const ended = active.filter((fault) => fault.at + fault.for === now);
    active = active.filter((fault) => !ended.includes(fault));
    if (ended.some((fault) => fault.do === 'start')) active.push({ do: 'stop' });
    isDown ||= ended.some((fault) => fault.do === 'upgrade');
    updateStatus();
    const begun = plan.filter(({ at }) => at === now);
    for (const fault of begun) {
      if (fault.do === 'start' && !isDown) continue;
      const isRepaired = (other) => REPAIRS[fault.do]?.includes(other.do) && (fault.name ?? other.name) === other.name;
      active = [...active.filter((other) => !isRepaired(other)), fault];
      hasJoined ||= fault.do === 'start';
      // An upgrade restarts the node, which a pause delays.
      isDown ||= fault.do === 'upgrade';
      updateStatus();
    }
    active = active.filter((fault) => fault.do !== 'shutdown' || fault.for !== undefined);
    // The operator stops the old member after a round trip.
    if (begun.some((fault) => fault.do === 'replace')) active.push({ do: 'stop' });
    updateStatus();
  }
  return active;
}

export function expectedAt(plan, time, cast) {
  const active = activeAt(plan, time, cast);
  const ofKind = (kind) => active.filter((fault) => fault.do === kind);
  const rule = Object.assign({ latency: { constant: LATENCY } }, ...ofKind('link').map((fault) => fault.rule));
  const hasJoined = !cast.isStandby || plan.some((fault) => fault.do === 'start' && fault.at <= time);
  const disks = ofKind('disk').map(({ how }) => how);
  const isSlow = ofKind('slow').length > 0;
  return {
    runs: hasJoined && !active.some((fault) => OUTAGES.includes(fault.do)),
    label: ofKind('upgrade').at(-1)?.options?.label ?? cast.label ?? 'first',
    isSlow,
    isHeard: ofKind('partition').length === 0 && !rule.hold && rule.loss !== 1,
    latency: rule.latency.constant + (isSlow ? SLOW_STEP : 0),
    syncs: !disks.includes('full') && ofKind('hold-syncs').length === 0,
    hasSlowDisk: disks.includes('slow'),
    hasTwin: ofKind('twin').length > 0,
  };
}

/** Returns the distance of the victim's wall clock from true time. */
function offsetAt(plan, time) {
  const clocksAt = (now) => activeAt(plan, now).filter((fault) => fault.do === 'clock');
  let offset = clocksAt(time).reduce((sum, { jump = 0 }) => sum + jump, 0);
  for (let from = 0; from < time; from += PERIOD) {
    const driftPpm = clocksAt(from).findLast((fault) => 'driftPpm' in fault)?.driftPpm ?? 0;
    offset += (Math.min(PERIOD, time - from) * driftPpm) / 1e6;
  }
  return offset;
}

/** @param hasSyncs false if the nodes do not report their syncs */
export function mismatches(
  plan: readonly FaultInput[],
  seen: readonly Observation[],
  cast: Cast,
  hasSyncs = true,
): string[] {
  return Array.from({ length: PERIODS }, (_, period) => {
    const from = period * PERIOD + PERIOD / 2;
    const expected = expectedAt(plan, from, cast);
    const observed = observedIn(
      seen.filter(({ time }) => time >= from && time < from + PERIOD / 2),
      cast,
    );
    const whileRunning = {
      label: [observed.ticks[0]?.label, expected.label],
      isSlow: [observed.tickInterval >= SLOW_STEP, expected.isSlow],
      clockIsRight: [
        observed.ticks.every(({ wall, time }) => Math.abs(wall - time - offsetAt(plan, time)) <= ms(2)),
        true,
      ],
      isHeard: [observed.latencies.length > 0, expected.isHeard],
      latency: [observed.latencies[0] ?? expected.latency, expected.latency],
      ...(hasSyncs && { syncs: [observed.syncTimes.length > 0, expected.syncs] }),
      ...(hasSyncs &&
        expected.syncs &&
        !expected.isSlow && { hasSlowDisk: [observed.syncInterval >= SLOW_SYNC, expected.hasSlowDisk] }),
    };
    const pairs = {
      runs: [observed.isActive, expected.runs],
      hasTwin: [observed.hasTwin, expected.hasTwin],
      ...(expected.runs && whileRunning),
    };
    return Object.entries(pairs)
      .filter(([, [found, wanted]]) => found !== wanted)
      .map(([fact, [found, wanted]]) => `at ${from / 1000} ms, ${fact} is ${found} and not ${wanted}`);
  }).flat();
}

/** Each `fsync` fails one sync, if the victim syncs while it lasts, and no sync fails otherwise. */
export function syncMismatches(plan: readonly FaultInput[], seen: readonly Observation[], cast: Cast): string[] {
  const faults = plan.filter((fault) => fault.do === 'fsync');
  const failures = seen.filter(({ what }) => what === 'io');
  const middles = Array.from({ length: PERIODS }, (_, period) => period * PERIOD + PERIOD / 2);
  const syncsAt = (time): boolean => expectedAt(plan, time, cast).runs && expectedAt(plan, time, cast).syncs;
  const lasts = ({ at, for: length = Infinity }, time): boolean => time >= at && time <= at + length;
  const due = faults.filter((fault) => middles.some((time) => lasts(fault, time) && syncsAt(time)));
  // A paused node learns of a failure only when it resumes.
  const isLate = plan.some((fault) => fault.do === 'pause');
  const stray = failures.filter(
    ({ time }) => !faults.some((fault) => lasts(fault, time) || (isLate && time > fault.at)),
  );
  return [
    ...stray.map(({ time }) => `a sync fails at ${time / 1000} ms`),
    ...(failures.length < due.length || failures.length > faults.length ? [`${failures.length} syncs fail`] : []),
  ];
}

function observedIn(seen: readonly Observation[], { victim, peer }: Cast) {
  const own = seen.filter(({ node }) => node === victim);
  const ticks = own.filter(({ what }) => what === 'tick');
  const syncTimes = [...new Set(own.filter(({ what }) => what === 'synced').map(({ time }) => time))];
  const pings = seen.filter(({ what, node }) => what === 'ping' && node === peer);
  const latencyOf = (tick: Observation): number[] =>
    pings
      .filter(({ label, number }) => label === tick.label && number === tick.number)
      .map(({ time }) => time - tick.time);
  return {
    isActive: own.length > 0,
    ticks,
    tickInterval: ticks.length < 2 ? Infinity : ticks[1].time - ticks[0].time,
    latencies: ticks.flatMap(latencyOf),
    syncTimes,
    syncInterval: syncTimes.length < 2 ? Infinity : syncTimes[1] - syncTimes[0],
    hasTwin: seen.some(({ what, node }) => what === 'tick' && node === `${victim}'`),
  };
}

/**
 * A paused or busy node gets its SIGTERM later, and `start` does nothing to a node that is still running. The
 * arithmetic above does not follow signals.
 */
export function isModelled(kinds: readonly string[]): boolean {
  const delaysSignals = kinds.includes('pause') || kinds.includes('slow');
  return !(delaysSignals && kinds.includes('shutdown') && kinds.includes('start'));
}
