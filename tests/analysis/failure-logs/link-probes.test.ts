import { describe, expect, it } from 'vitest';
import { readLatencies, readRecord, relive, summariseLinks } from '../../../analysis/failure-logs/index.js';
import { isLatencyTable } from '../../../analysis/failure-logs/latency/read-latencies.js';
import { RecordReader } from '../../../analysis/failure-logs/read-record.js';
import { chunks, errorOf, readTrace } from './read-trace.js';
import { SITES, START, MINUTES, mesh, isDuring, isCut, states, summaryOf, NONE, HALF_HOUR } from './link-mesh.js';

describe('probes', () => {
  it.each([
    ['time,source,target,status', 'up', 'down'],
    ['timestamp,src,dst,success', '1', '0'],
    ['ts,host,peer,reachable', 'true', 'false'],
    ['time,node1,node2,state', 'up', 'down'],
    ['Time,From,To,Packet Loss (%)', '0', '100'],
    ['time,src_ip,dst_ip,loss', '0%', '100%'],
    ['time,source,destination,loss_ratio', '0.0', '1.0'],
    ['time,src,dst,pdr', '1', '0'],
    ['time,source,target,sent,received', '5,5', '5,0'],
    ['time,source,target,sent,lost', '5,0', '5,5'],
    ['time,source,target,rtt_ms', '80', '0'],
    ['time,source,target,rtt_ms', '80', ''],
    ['time,source,target,rtt_ms', '80', 'timeout'],
    ['time,source,target,rtt_ms,loss_pct', '80,0', '1000,100'],
    ['timestamp,prb_id,dst_addr,from,sent,rcvd,min,avg', '3.105.132.193,3,3,79,80', '3.105.132.193,3,0,-1,-1'],
  ])('under the headings %s, %s and %s show one cut link', (header, up, down) => {
    const text = mesh(header, (...probe) => (isCut(...probe) ? down : up));
    const { partitions, outages, pairs } = summaryOf(text);
    expect({ ...partitions, outages }).toEqual({ complete: NONE, partial: HALF_HOUR, oneWay: NONE, outages: 0 });
    const latencyMs = /rtt|avg/.test(header) ? 80 / 2 : null;
    expect(pairs).toContainEqual({
      source: 'a',
      target: 'c',
      cuts: 1,
      cutSeconds: 1_800,
      gaps: 0,
      gapSeconds: 0,
      loss: 0,
      latencyMs,
    });
    expect(isLatencyTable(`${text}\n`, 'x.csv', {})).toBe(false);
  });

  it('that fail in one direction are a one-way partition, unless --direction says otherwise', () => {
    const text = states((source, target, minute) => isDuring(minute) && source === 'a' && target === 'c');
    expect(summaryOf(text).partitions).toEqual({ complete: NONE, partial: NONE, oneWay: HALF_HOUR });
    expect(summaryOf(text, { direction: 'both' }).partitions).toMatchObject({ partial: HALF_HOUR, oneWay: NONE });
    expect(relive(readRecord(text, 'x.csv'), { speed: 1 }).faults).toEqual([
      { do: 'partition', shape: { from: ['n1'], to: ['n3'] }, at: '601000 ms', for: '1800000 ms' },
    ]);
  });

  it('show that a host is cut off if it keeps probing, and down if it stops', () => {
    const isLost: typeof isCut = (source, target, minute) => isDuring(minute) && (source === 'c' || target === 'c');
    expect(summaryOf(states(isLost))).toMatchObject({ outages: 0, partitions: { complete: HALF_HOUR, partial: NONE } });
    const silent = mesh('time,source,target,status', (...probe) => {
      if (!isLost(...probe)) return 'up';
      return probe[0] === 'c' ? null : 'down';
    });
    expect(readTrace(silent)).toMatchObject({
      outages: [['c', 601, 2_401]],
      notes: expect.stringContaining('--means'),
    });
    expect(summaryOf(silent)).toMatchObject({
      outageSeconds: 1_800,
      partitions: { complete: NONE, partial: NONE, oneWay: NONE },
      // The others kept probing the host.
      pairs: [{ gaps: 0 }, { gaps: 0 }, { gaps: 0 }],
    });
  });

  it('are no outage where they are missing', () => {
    const text = mesh('time,source,target,status', (source, target, minute) => {
      if (minute > 10 && minute < 40) return null;
      return isCut(source, target, minute) ? 'down' : 'up';
    });
    expect(summaryOf(text)).toMatchObject({ outages: 0, partitions: { partial: { count: 1, seconds: 60 } } });
    // Each link's last probe holds for minute 10. The two directions probe up to four seconds apart.
    expect(summaryOf(text).pairs.map(({ gaps, gapSeconds }) => [gaps, Math.round(gapSeconds / 60)])).toEqual([
      [1, 29],
      [1, 29],
      [1, 29],
    ]);
  });

  it('give periods of loss and latency, but no fault for jitter', () => {
    const text = mesh('time,source,target,rtt_ms,loss_pct', (source, target, minute) => {
      const isWorse = source === 'a' && target === 'b' && minute >= 10 && minute < 20;
      return isWorse ? '200,19' : `${39 + (minute % 3)},0`;
    });
    const { faults, links } = relive(readRecord(text, 'x.csv', { roundTrip: true }), { speed: 1 });
    const during = { do: 'link', from: ['n1'], to: ['n2'], at: '600000 ms', for: '600000 ms' };
    // Two messages that are each lost with a probability of 0.1 lose 19 % of the round trips.
    expect(faults).toEqual([
      { ...during, rule: { loss: 0.1 } },
      { ...during, rule: { latency: { uniform: [100_000, 110_000] } } },
    ]);
    expect(links).toContainEqual({ from: ['n1'], to: ['n2'], latency: { uniform: [20_000, 22_000] } });
  });

  it.each(['probe_id', 'Agent', 'client name'])('name their prober under the heading %s', (heading) => {
    const rows = Array.from({ length: MINUTES }, (_, minute) =>
      [7, 8].map((prober) => [
        START + 60 * minute + prober,
        prober,
        'x.org',
        prober === 7 && isDuring(minute) ? '' : 20,
      ]),
    ).flat();
    const { pairs } = summaryOf([`time,${heading},target,rtt_avg`, ...rows].join('\n'));
    expect(pairs).toMatchObject([
      { source: '7', cutSeconds: 1_800 },
      { source: '8', cutSeconds: 0 },
    ]);
  });

  it("are one prober's if their ids never repeat, and a note names the flag for a source", () => {
    const rows = Array.from({ length: MINUTES }, (_, minute) => [START + 60 * minute, minute, 'x.org', 20]);
    const { sites, remarks } = summaryOf(['time,probe_id,target,rtt_avg', ...rows].join('\n'));
    expect(sites).toBe(1);
    expect(remarks.join()).toContain('--columns from=COLUMN');
  });

  it('keep a cut out of a round in which its link answered', () => {
    // The probe from a to b fails one second after the probe from a to c has succeeded, which fails a minute later.
    const isLost: typeof isCut = (source, target, minute) =>
      source === 'a' && minute >= (target === 'b' ? 10 : 11) && minute < 40;
    const text = mesh('time,source,target,status', (...probe) => (isLost(...probe) ? 'down' : 'up'), ['a', 'c', 'b']);
    const { pairs, remarks } = summaryOf(text);
    expect(pairs.map(({ cutSeconds }) => Math.round(cutSeconds / 60))).toEqual([29, 30, 0]);
    expect(remarks.join()).toContain('moved by up to 1 s');
  });

  it('may have a start and an end, and are then no outages', () => {
    const rows = Array.from({ length: MINUTES }, (_, minute) => {
      const start = START + 60 * minute;
      return [start, start + 25 + (minute % 2), 'x.org', ...(isDuring(minute) ? [100, ''] : [0, 58])];
    });
    const summary = summaryOf(['start,end,target,packet_loss,ping_avg', ...rows].join('\n'));
    expect(summary).toMatchObject({ outages: 0, latencyPeriods: 0, pairs: [{ cutSeconds: 1_800, latencyMs: 58 / 2 }] });
  });

  it('that are often lost singly are random loss, unless --cut-after says otherwise', () => {
    const lost: Probe = (source, _, minute) => (source === 'a' && minute % 20 === 5 ? 'down' : 'up');
    const text = mesh('time,source,target,status', lost, ['a', 'b'], 1_000);
    expect(summaryOf(text).pairs).toMatchObject([{ cuts: 0, loss: 0.05 / 2 }]);
    expect(summaryOf(text, { cutAfter: 1 }).pairs).toMatchObject([{ cuts: 50, loss: 0 }]);
  });

  it('that fail in both directions again and again are a flapping link, and no random loss', () => {
    const text = states((source, target, minute) => source !== 'b' && target !== 'b' && minute % 5 >= 3);
    expect(summaryOf(text)).toMatchObject({ lossPeriods: 0, partitions: { partial: { count: 12 } } });
  });

  it('that are slow on all links in one round are a period, but not on one link', () => {
    const latencies = (isSlow: typeof isCut): string =>
      mesh('time,source,target,rtt_ms', (...probe) => (isSlow(...probe) ? '300' : '20'));
    expect(summaryOf(latencies((_, __, minute) => minute === 30)).latencyPeriods).toBe(6);
    expect(
      summaryOf(latencies((source, target, minute) => minute === 30 && source + target === 'ab')).latencyPeriods,
    ).toBe(0);
  });

  it('keep every slow period of a long log', () => {
    const text = mesh(
      'time,source,target,rtt_ms',
      (_, __, minute) => (minute % 50 >= 48 ? '300' : '20'),
      ['a', 'b'],
      2_500,
    );
    expect(summaryOf(text).latencyPeriods).toBe(2 * 50);
  });

  it('of a pair that was never heard are lost with --missing lost', () => {
    const text = mesh('time,source,target,rtt_ms', (source, target) =>
      source !== 'b' && target !== 'b' ? null : '20',
    );
    expect(summaryOf(text).partitions.partial).toEqual(NONE);
    expect(summaryOf(text, { missing: 'lost' }).partitions).toMatchObject({
      partial: { count: 1, seconds: summaryOf(text).seconds },
      oneWay: NONE,
    });
  });

  it('whose status is always OK are read by their loss', () => {
    const rows = Array.from(
      { length: MINUTES },
      (_, minute) => `${START + 60 * minute},x.org,OK,${isDuring(minute) ? 100 : 0}`,
    );
    expect(summaryOf(['time,host,status,loss_pct', ...rows].join('\n')).partitions.complete).toEqual(HALF_HOUR);
  });

  it('need no addresses if they have no result, as after a failed lookup of RIPE Atlas', () => {
    const results = Array.from({ length: MINUTES }, (_, minute) =>
      ['192.0.2.1', '192.0.2.2'].map((source) => {
        const timestamp = START + 60 * minute;
        if (minute === 50) return { timestamp, sent: 0, rcvd: 0, avg: -1 };
        const reply = source === '192.0.2.1' && isDuring(minute) ? { rcvd: 0, avg: -1 } : { rcvd: 3, avg: 40 };
        return { timestamp, src_addr: source, dst_addr: '192.0.2.9', sent: 3, ...reply };
      }),
    );
    const { pairs, remarks } = summaryOf(JSON.stringify(results.flat()));
    expect(pairs.map(({ cutSeconds }) => cutSeconds)).toEqual([1_800, 0]);
    expect(remarks[0]).toMatch(/^2 rows .*: no result; omitted/);
  });

  it('are read again if a late row shows a second prober, or a loss in percent', () => {
    const [header, ...rows] = mesh('time,source,target,status,loss', () => 'up,0', SITES, 2_000).split('\n');
    const bySource = rows.toSorted((a, b) => a.split(',')[1]!.localeCompare(b.split(',')[1]!));
    const text = [header, ...bySource, `${START + 30},c,a,up,50`].join('\n');
    expect(readRecord(text, 'x.csv').links!.all.flatMap(({ losses }) => losses)).toMatchObject([{ value: 0.5 }]);
    expect(errorOf(chunks(text, 1_000))).toMatch(
      /x.csv:4002: column 2 \(source\) has a second prober, "b" .*--as links/,
    );
  });

  it('may have one file for each prober', () => {
    const [header, ...rows] = states(isCut).split('\n');
    const reader = new RecordReader('a.csv', { format: 'links' });
    for (const site of SITES) {
      if (site !== 'a') reader.nextFile(`${site}.csv`);
      const own = rows.filter((row) => row.split(',')[1] === site);
      reader.take([header, ...own].map((row) => row!.split(',').toSpliced(1, 1).join()).join('\n'));
    }
    expect(summariseLinks(reader.finish()).partitions.partial).toEqual(HALF_HOUR);
  });

  it('of one prober describe its uplink, which is cut while no target answers', () => {
    const rows = Array.from({ length: MINUTES }, (_, minute) => [
      `${START + 60 * minute},8.8.8.8,${isDuring(minute) ? '' : 20}`,
      `${START + 60 * minute + 1},1.1.1.1,${minute >= 5 && minute < 40 ? '' : 30}`,
    ]);
    const record = readRecord(['time,host,rtt_ms', ...rows.flat()].join('\n'), 'home.csv');
    expect(record.nodes).toEqual(['home']);
    expect(relive(record, { count: 3, fill: 'healthy', speed: 1 }).faults).toEqual([
      { do: 'partition', shape: { groups: [['n1'], ['n2', 'n3']] }, at: '600000 ms', for: '1800000 ms' },
    ]);
  });

  it('of one prober with a state are still a log of machines', () => {
    const text = mesh('time,source,target,status', (source, target, minute) => {
      if (source !== 'a') return null;
      return isCut(source, target, minute) ? 'down' : 'up';
    });
    expect(readTrace(text)).toMatchObject({ format: 'changes', outages: [['c', 601, 2_401]] });
  });

  it('may be Prometheus series of several metrics', () => {
    const seriesOf = (name: string, source: string, target: string, up: string, down: string): object => ({
      metric: { __name__: name, instance: `${source}:9115`, target },
      values: Array.from({ length: MINUTES }, (_, minute) => [
        START + 60 * minute,
        isCut(source, target, minute) ? down : up,
      ]),
    });
    const result = SITES.flatMap((source) =>
      SITES.filter((target) => target !== source).flatMap((target) => [
        seriesOf('probe_success', source, target, '1', '0'),
        seriesOf('probe_duration_seconds', source, target, '0.08', '5'),
      ]),
    );
    const summary = summaryOf(JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } }));
    expect(summary).toMatchObject({ sites: 3, latencyPeriods: 0, partitions: { partial: HALF_HOUR } });
    expect(summary.pairs.map(({ latencyMs }) => latencyMs)).toEqual([80, 80, 80]);
  });

  it('that were lost are no latency in a table either', () => {
    const between = (lines: string[]): number => readLatencies(lines, 'x.csv', { roundTrip: false }).ms[0]![1]!;
    expect(between(['from,to,rtt,loss_pct', 'a,c,80,0', 'a,c,1000,100'])).toBe(80);
    expect(between(['from,to,rtt,status', 'a,c,80,ok', 'a,c,1000,timeout'])).toBe(80);
    expect(between(['from,to,rtt', 'a,c,80', 'a,c,0'])).toBe(80);
  });
});
