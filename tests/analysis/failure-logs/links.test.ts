import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { readRecord, relive, summariseLinks } from '../../../analysis/failure-logs/index.js';
import { NIGHTLY } from '../../optional.js';
import { errorOf } from './read-trace.js';
import { SITES, START, MINUTES, mesh, isDuring, summaryOf, NONE } from './link-mesh.js';

it('a change of state holds until the next one', () => {
  const rows = ['0,a,b,down', '10,a,b,up', '20,a,b,down', '30,a,b,up', '40,b,c,down', '5000,b,c,up'];
  const { pairs } = summaryOf(['time,source,target,state', ...rows].join('\n'));
  expect(pairs.map(({ cutSeconds }) => cutSeconds)).toEqual([20, 4_960]);
});

it('with --direction both, either end may report a change of state', () => {
  const rows = ['0,a,b,up', '0,a,c,up', '600,a,b,down', '1200,b,a,up', '3600,a,c,down'];
  const { pairs } = summaryOf(['time,node_a,node_b,event', ...rows].join('\n'), { direction: 'both' });
  expect(pairs[0]).toMatchObject({ cuts: 1, cutSeconds: 600 });
});

it('sites whose names differ only in the encoding of an accent get a note', () => {
  const { remarks } = summaryOf('source,target,start,end\nz\u00fcrich,b,0,1\nzu\u0308rich,c,2,3');
  expect(remarks.join()).toContain('the encoding of accents were read as different nodes');
});

describe('Prometheus series of one link', () => {
  const seriesOf = (labels: object, valueAt: (minute: number) => number, first = 0, last = MINUTES): object[] =>
    ['a', 'b'].map((source) => ({
      metric: { source, target: source === 'a' ? 'b' : 'a', ...labels },
      values: Array.from({ length: last - first }, (_, index) => [
        START + 60 * (first + index),
        String(valueAt(first + index)),
      ]),
    }));
  const query = (...series: object[][]): string =>
    JSON.stringify({ data: { resultType: 'matrix', result: series.flat() } });

  it("give the blackbox exporter's round trip, and not the mean of its phases", () => {
    const phase = (name: string): object => ({ __name__: 'probe_icmp_duration_seconds', phase: name });
    const text = query(
      seriesOf(phase('resolve'), () => 0.00002),
      seriesOf(phase('rtt'), (minute) => (isDuring(minute) ? 0 : 0.001)),
      seriesOf(phase('setup'), () => 0.0001),
    );
    expect(summaryOf(text).pairs).toMatchObject([{ cuts: 1, cutSeconds: 1_800, latencyMs: 1 / 2 }]);
  });

  it('are refused if they differ in another label, unless one follows the other', () => {
    const pod = (name: string): object => ({ __name__: 'ping_rtt_seconds', pod: name });
    const simultaneous = query(
      seriesOf(pod('x'), () => 0.01),
      seriesOf(pod('y'), () => 0.03),
    );
    expect(errorOf(simultaneous)).toMatch(/differ in the label "pod".*--where metric.pod=x/);
    expect(summaryOf(simultaneous, { where: ['metric.pod=y'] }).pairs).toMatchObject([{ latencyMs: 30 / 2 }]);
    const restarted = query(
      seriesOf(pod('x'), () => 0.01, 0, 30),
      seriesOf(pod('y'), () => 0.01, 30),
    );
    expect(summaryOf(restarted).pairs).toMatchObject([{ latencyMs: 10 / 2, gaps: 0 }]);
  });
});

describe('intervals', () => {
  const FOUR = ['a', 'b', 'c', 'd'];
  const site = fc.constantFrom(...FOUR);
  const cut = fc.record({ source: site, target: site, start: fc.nat(20), length: fc.integer({ min: 1, max: 15 }) });
  const cuts = fc.array(
    cut.filter(({ source, target }) => source !== target),
    { minLength: 1, maxLength: 25, size: 'max' },
  );

  it('give the partitions that a scan of every second finds', async () => {
    const property = fc.property(cuts, fc.constantFrom('both', 'one-way'), (all, direction) => {
      const rows = all.map(({ source, target, start, length }) => [source, target, start, start + length].join());
      const record = readRecord(['src,dst,start,end', ...rows].join('\n'), 'x.csv', { direction });
      const pairs = record.nodes.flatMap((a) => record.nodes.map((b) => [a, b] as const));
      const kindsAt = (time: number): Record<string, boolean> => {
        const isListed = (a: string, b: string): boolean =>
          all.some(
            ({ source, target, start, length }) =>
              source === a && target === b && start <= time && time < start + length,
          );
        const blocks = (a: string, b: string): boolean => isListed(a, b) || (direction === 'both' && isListed(b, a));
        const isLinked = (a: string, b: string): boolean => !blocks(a, b) || !blocks(b, a);
        const isConnected = (a: string, b: string): boolean =>
          pairs.some(([x, y]) => isLinked(a, x) && isLinked(x, y) && isLinked(y, b));
        return {
          complete: pairs.some(([a, b]) => !isConnected(a, b)),
          partial: pairs.some(([a, b]) => !isLinked(a, b) && isConnected(a, b)),
          oneWay: pairs.some(([a, b]) => blocks(a, b) && !blocks(b, a)),
        };
      };
      const seconds = Array.from({ length: 40 }, (_, time) => kindsAt(time));
      for (const [kind, counted] of Object.entries(summariseLinks(record).partitions))
        expect(counted, kind).toEqual({
          count: seconds.filter((kinds, time) => kinds[kind] && !seconds[time - 1]?.[kind]).length,
          seconds: seconds.filter((kinds) => kinds[kind]).length,
        });
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });

  it('apply to both directions, unless the list has a cut once for each', () => {
    const rows = ['source,destination,start,end', 'a,c,0,10', 'b,c,20,30'];
    expect(summaryOf(rows.join('\n')).partitions).toMatchObject({ partial: { count: 2 }, oneWay: NONE });
    const directed = summaryOf([...rows, 'c,a,0,10'].join('\n'));
    expect(directed.partitions).toMatchObject({ partial: { count: 1 }, oneWay: { count: 1 } });
  });
});

describe('bad input', () => {
  it('gets its line, its value and the expectation', () => {
    const text = mesh('time,source,target,loss_pct', (_, __, minute) => (minute === 1 ? '120' : '0'));
    expect(errorOf(text)).toContain('x.csv:8: expected a percentage from 0 to 100 in column 4 (loss_pct), got "120"');
  });

  it('from InfluxDB names the flags that read it', () => {
    const text = ['_start,_stop,_time,_value,target', ...[0, 60, 120].map((time) => `0,3600,${time},20.5,b`)].join(
      '\n',
    );
    expect(errorOf(text)).toContain('--as uplink --columns latency=_value');
    const { pairs } = summaryOf(text, { format: 'uplink', columns: { latency: ['_value'] } });
    expect(pairs).toMatchObject([{ cuts: 0, latencyMs: 20.5 }]);
  });

  it.each([
    ['Chaos Mesh', 'apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nspec:\n  action: partition\n'],
    ['Toxiproxy', '[{ "name": "db", "listen": "127.0.0.1:1", "upstream": "db:2", "toxics": [] }]'],
    ['netem', 'tc qdisc add dev eth0 root netem delay 100ms\nsleep 5\n'],
    ['a bandwidth trace of Mahimahi', Array.from({ length: 50 }, (_, i) => 3 * i).join('\n')],
    ['a bandwidth trace', mesh('time,source,target,throughput_mbps', () => '94.1')],
  ])('is named as %s', (kind, text) => {
    expect(errorOf(text)).toMatch(new RegExp(`the file is .*${kind}.*cannot be imported`));
  });

  it('is read or refused, and never crashes a reader', NIGHTLY, async () => {
    const lines = mesh('time,source,target,status,rtt_ms,loss', () => 'up,20,0', SITES, 4).split('\n');
    const cell = fc.constantFrom(
      '',
      '0',
      '-1',
      '1',
      '100',
      '1e308',
      'a',
      'down',
      'NaN',
      '"',
      '50%',
      `${START}`,
      '__proto__',
    );
    const edits = fc.array(fc.tuple(fc.nat(lines.length - 1), fc.nat(5), cell), { maxLength: 30, size: 'max' });
    const property = fc.property(
      edits,
      fc.constantFrom({}, { format: 'links' }, { format: 'uplink' }),
      (all, options) => {
        const rows = lines.map((line) => line.split(','));
        for (const [row, column, value] of all) rows[row]![column] = value;
        try {
          const record = readRecord(rows.join('\n'), 'x.csv', { ...options, skipBadRows: true });
          const results = [summariseLinks(record), relive(record)];
          JSON.stringify(results, (key, value: unknown) => {
            if (typeof value === 'number') expect(value >= 0 && value < Infinity, key).toBe(true);
            return value;
          });
        } catch (error) {
          if (!(error instanceof UsageError)) throw error;
        }
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
