import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { affects, Draws, EVENT_KINDS, knownNetwork, type KnownNetwork } from '../../../bench/links/known-network.js';
import { probeLog, probeRows, TOOLS, type Prober, type ProbeRow } from '../../../bench/links/probe-log.js';
import {
  readRecord,
  summariseLinks,
  type FailureRecord,
  type ReadOptions,
} from '../../../analysis/failure-logs/index.js';
import { overlapOf } from '../../../harness/load/service-sample.js';
import { sumOf } from '../../../harness/statistics.js';

const SLOT_SECONDS = 600;
const RUNS = 25;

const seeds = fc.nat();
const tools = fc.constantFrom(...(Object.keys(TOOLS) as Prober['tool'][]));
/** Each event lasts for at least six rounds. */
const probers = fc.record({ tool: tools, intervalSeconds: fc.constantFrom(20, 10, 5), isStaggered: fc.boolean() });
const CUT_KINDS = EVENT_KINDS.filter((kind) => kind !== 'burst');

function recipes(kinds: readonly (typeof EVENT_KINDS)[number][]) {
  return fc.record({
    sites: fc.integer({ min: 3, max: 5 }),
    usualLoss: fc.constantFrom(0, 0.002, 0.01),
    kinds: fc.array(fc.constantFrom(...kinds), { minLength: 2, maxLength: 5 }),
    slotSeconds: fc.constant(SLOT_SECONDS),
  });
}

function read(rows: readonly ProbeRow[], prober: Prober, options: ReadOptions = {}): FailureRecord {
  // The known networks state the loss of a whole probe.
  return readRecord(probeLog(rows, prober), 'x.csv', { roundTrip: false, ...options });
}

function countsOf(record: FailureRecord) {
  const { partitions, pairs, outages, lossPeriods, latencyPeriods } = summariseLinks(record);
  const { complete, partial, oneWay } = partitions;
  const cuts = sumOf(pairs, (pair) => pair.cuts);
  return {
    complete: complete.count,
    partial: partial.count,
    oneWay: oneWay.count,
    cuts,
    outages,
    lossPeriods,
    latencyPeriods,
  };
}

function shifted(rows: readonly ProbeRow[], seconds: number): ProbeRow[] {
  return rows.map((row) => ({ ...row, time: row.time + seconds }));
}

function times(counts: Record<string, number>, factor: number): Record<string, number> {
  return Object.fromEntries(Object.entries(counts).map(([name, count]) => [name, factor * count]));
}

/** Returns, for each event and affected link, the time for which the record has it cut, and that time with its loss added. */
function seenOf(record: FailureRecord, network: KnownNetwork, rows: readonly ProbeRow[]) {
  const offset = record.from - Math.min(...rows.slice(0, 20).map(({ time }) => time));
  return network.events.flatMap((event) => {
    const period = { from: event.from + offset, to: event.to + offset };
    const down = [...record.outages].filter(({ node }) => node === event.site);
    return record
      .links!.all.filter(({ source, target }) => affects(event, source, target!))
      .map(({ cuts, losses }) => {
        const cutSeconds = sumOf(event.kind === 'reboot' ? down : cuts, (cut) => overlapOf(cut, period));
        const burstSeconds = sumOf(losses, (burst) => burst.value * overlapOf(burst, period));
        return { event, cutSeconds, lostSeconds: cutSeconds + burstSeconds };
      });
  });
}

it('the events of two logs are the events of their concatenation', async () => {
  const property = fc.property(recipes(CUT_KINDS), probers, seeds, (recipe, prober, seed) => {
    const [first, second] = [seed, seed + 1].map((own) => probeRows(knownNetwork(recipe, own), prober, seed));
    const both = countsOf(read([...first!, ...shifted(second!, SLOT_SECONDS * recipe.kinds.length)], prober));
    const parts = [first!, second!].map((rows) => countsOf(read(rows, prober)));
    for (const name of ['outages', 'cuts', 'complete', 'partial', 'oneWay'] as const)
      expect(both[name], name).toBe(sumOf(parts, (counts) => counts[name]));
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it('a log that is repeated 25 times has 25 times its events, even if they last for one round', async () => {
  const rounds = fc.record({ tool: tools, intervalSeconds: fc.constantFrom(120, 60), isStaggered: fc.constant(false) });
  const property = fc.property(recipes(EVENT_KINDS), rounds, seeds, (drawn, prober, seed) => {
    // So few packets cannot show the rate of a burst, and one lost ping in one direction is random loss.
    const needsPackets = (kind: string): boolean => kind === 'burst' || kind === 'one-way';
    const kinds = drawn.kinds.map((kind) =>
      needsPackets(kind) && TOOLS[prober.tool].packets < 20 ? 'blackout' : kind,
    );
    const network = knownNetwork({ ...drawn, sites: 3, usualLoss: 0, kinds }, seed);
    const seconds = 3 * network.seconds;
    const rows = probeRows({ ...network, seconds }, prober, seed);
    const repeated = Array.from({ length: 25 }, (_, copy) => shifted(rows, copy * seconds)).flat();
    expect(countsOf(read(repeated, prober))).toEqual(times(countsOf(read(rows, prober)), 25));
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it('reordering the rows, renaming the sites and shifting the times change no count', async () => {
  const property = fc.property(recipes(EVENT_KINDS), probers, seeds, (recipe, prober, seed) => {
    const rows = probeRows(knownNetwork(recipe, seed), prober, seed);
    const { fraction } = new Draws(seed, 'order');
    const renamed = (site: string): string => `host${9 - Number(site.at(-1))}`;
    const changed = shifted(rows, 86_400 + (seed % 1_000))
      .map((row) => ({ ...row, source: renamed(row.source), target: renamed(row.target), rank: fraction() }))
      .sort((a, b) => a.rank - b.rank);
    expect(countsOf(read(changed, prober))).toEqual(countsOf(read(rows, prober)));
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it('a cut or a reboot of six rounds is found, with its length, at that rate of probes and at higher ones', async () => {
  const property = fc.property(recipes(CUT_KINDS), probers, seeds, (recipe, prober, seed) => {
    const network = knownNetwork(recipe, seed);
    const rows = probeRows(network, prober, seed);
    const record = read(rows, prober);
    for (const { event, cutSeconds } of seenOf(record, network, rows))
      expect(cutSeconds, event.kind).toBeGreaterThan(event.to - event.from - 2 * prober.intervalSeconds);
    const countOf = (...kinds: string[]): number => recipe.kinds.filter((kind) => kinds.includes(kind)).length;
    expect(countsOf(record)).toMatchObject({ outages: countOf('reboot'), oneWay: countOf('one-way'), lossPeriods: 0 });
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it('a burst of a few hundred packets is found as loss, at about its rate', async () => {
  const property = fc.property(
    recipes(['burst']),
    tools,
    fc.constantFrom(0.5, 0.3),
    seeds,
    (recipe, tool, spacing, seed) => {
      const prober = { tool, intervalSeconds: spacing * TOOLS[tool].packets, isStaggered: true };
      const network = knownNetwork({ ...recipe, sites: 3, kinds: ['burst'] }, seed);
      const rows = probeRows({ ...network, seconds: 2 * SLOT_SECONDS }, prober, seed);
      const record = read(rows, prober);
      for (const { event, lostSeconds } of seenOf(record, network, rows))
        expect(Math.abs(lostSeconds / (event.to - event.from) - event.loss)).toBeLessThan(0.1);
      // A few lost pings at an edge of the burst may pass for a cut.
      expect(sumOf(summariseLinks(record).pairs, ({ cutSeconds }) => cutSeconds)).toBeLessThan(10);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it.each(Object.keys(TOOLS) as Prober['tool'][])(
  'random loss alone gives hardly any event in the probes of %s',
  (tool) => {
    const prober = { tool, intervalSeconds: 10, isStaggered: true };
    const events = [0.001, 0.01, 0.05, 0.3].flatMap((usualLoss) =>
      [600, 6_000].map((slotSeconds, seed) => {
        const network = knownNetwork({ sites: 5, usualLoss, kinds: [], slotSeconds }, seed);
        const record = read(probeRows(network, prober, seed), prober);
        const meanLoss = sumOf(record.links!.all, (link) => link.usualLoss) / record.links!.all.length;
        expect(Math.abs(meanLoss - usualLoss)).toBeLessThan(0.003 + 0.3 * usualLoss);
        const { cuts, outages, lossPeriods } = countsOf(record);
        return cuts + outages + lossPeriods;
      }),
    );
    expect(sumOf(events, (count) => count)).toBeLessThanOrEqual(1);
  },
);

it('a column of losses that repeats what the latencies show changes no count', async () => {
  const property = fc.property(recipes(CUT_KINDS), probers, seeds, (recipe, drawn, seed) => {
    const prober = { ...drawn, tool: 'ping' } as const;
    const rows = probeRows(knownNetwork({ ...recipe, usualLoss: 0.05 }, seed), prober, seed);
    const withLosses = rows.map((row) => ({ ...row, cells: `${row.cells === '' ? 100 : 0},${row.cells}` }));
    expect(countsOf(read(withLosses, { ...prober, tool: 'smokeping' }))).toEqual(countsOf(read(rows, prober)));
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});

it('with --missing lost, a log without its lost probes has the same cuts', async () => {
  const property = fc.property(recipes(['cut', 'isolation', 'one-way']), probers, seeds, (recipe, drawn, seed) => {
    const prober = { ...drawn, tool: 'ping' } as const;
    const rows = probeRows(knownNetwork(recipe, seed), prober, seed);
    const replies = rows.filter(({ cells }) => cells !== '');
    expect(countsOf(read(replies, prober)).cuts).toBe(0);
    const { cuts, complete, oneWay } = countsOf(read(rows, prober));
    expect(countsOf(read(replies, prober, { missing: 'lost' }))).toMatchObject({ cuts, complete, oneWay });
  });
  await fc.assert(property, { seed: 1, numRuns: RUNS });
});
