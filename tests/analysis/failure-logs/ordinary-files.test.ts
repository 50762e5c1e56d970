import { describe, expect, it } from 'vitest';
import { readLatencies } from '../../../analysis/failure-logs/index.js';
import { HALF_HOUR, isCut, isDuring, mesh, MINUTES, START, summaryOf } from './link-mesh.js';
import { errorOf, readTrace } from './read-trace.js';

const ROUNDS = [0, 1, 2, 3, 4, 5];

describe('the values of a column', () => {
  const stations = ROUNDS.flatMap((round) =>
    ['S1', 'S2', 'S3', 'S4'].map((station, index) => ({
      station,
      row: `${600 * round + index},${station},${station === 'S4' ? 'OFFLINE' : 'CONNECTED'}`,
    })),
  );

  it('name the nodes if they recur in every round, also if the rows are sorted by them', () => {
    for (const rows of [stations, stations.toSorted((a, b) => a.station.localeCompare(b.station))]) {
      const { nodes, availability } = readTrace(['time,Ladepunkt,status', ...rows.map(({ row }) => row)].join('\n'));
      expect([nodes.length, availability]).toEqual([4, expect.closeTo(0.75)]);
    }
  });

  it('do not name the nodes if they only restate the state', () => {
    const rows = ROUNDS.map((round) => `${round ** 3},${round % 2 === 0 ? 'up,Restored' : 'down,No route'}`);
    expect(readTrace(['time,status,message', ...rows].join('\n')).nodes).toEqual(['x']);
  });

  it('name the rows if they are addresses of tickets, but the nodes if each is a host', () => {
    const nodesWith = (urlOf: (round: number) => string): number =>
      readTrace(['url,start,end', ...ROUNDS.map((round) => `${urlOf(round)},${round}00,${round}50`)].join('\n')).nodes
        .length;
    expect(nodesWith((round) => `https://example.org/issues/${round}`)).toBe(1);
    expect(nodesWith((round) => `https://web${round}.example.org`)).toBe(ROUNDS.length);
  });

  it('show that one row for each node is no history, unless each is a failure', () => {
    expect(errorOf('name,status,time\napi,up,410\nweb,up,95\ndb,down,30')).toContain('current states');
    expect(readTrace('name,status,time\napi,down,410\nweb,down,95', { lastsSeconds: 60 }).outages).toHaveLength(2);
  });
});

describe('two series of one link', () => {
  const probesWith = (labelsOf: (minute: number) => readonly string[]): string[] =>
    Array.from({ length: MINUTES }, (_, minute) =>
      labelsOf(minute).map((label, lag) => {
        const isLost = isDuring(minute) && label !== 'ipv6';
        return `${START + 60 * minute + lag},a,b,${Number(isLost)},${label}`;
      }),
    ).flat();
  const table = (rows: readonly string[]): string => ['time,source,target,loss,protocol', ...rows].join('\n');

  it.each([
    ['in turn', probesWith(() => ['ipv4', 'ipv6'])],
    ['one after the other', [...probesWith(() => ['ipv4']), ...probesWith(() => ['ipv6'])]],
    ['at unequal rates', probesWith((minute) => (minute % 5 === 0 ? ['ipv4', 'ipv6'] : ['ipv4']))],
  ])('are refused if they are listed %s', (_, rows) => {
    expect(errorOf(table(rows))).toMatch(/mix two series.*column 5 \(protocol\).*--where protocol=ipv/);
    expect(summaryOf(table(rows), { where: ['protocol=ipv4'] }).partitions.complete).toEqual(HALF_HOUR);
  });

  it('are refused in JSON too', () => {
    const records = probesWith(() => ['ipv4', 'ipv6']).map((row) => {
      const [time, source, target, loss, protocol] = row.split(',');
      return { time: Number(time), source, target, loss: Number(loss), protocol };
    });
    expect(errorOf(JSON.stringify(records))).toContain('--where protocol=');
  });

  it.each([
    ['follows the other', (minute: number) => [minute < 30 ? 'v1' : 'v2']],
    ['is the reason for a loss', (minute: number) => [isDuring(minute) ? 'timeout' : 'fine']],
  ])('are one if a label %s', (_, labelsOf) => {
    expect(summaryOf(table(probesWith(labelsOf))).partitions.complete).toEqual(HALF_HOUR);
  });
});

it.each([
  { heading: 'rtt_ms', latencyMs: 40 },
  { heading: 'Round trip (ms)', latencyMs: 40 },
  { heading: 'ping', latencyMs: 40 },
  { heading: 'latency_ms', latencyMs: 80 },
])('80 ms under the heading $heading are $latencyMs ms in each direction', ({ heading, latencyMs }) => {
  const inTable = (options = {}): number =>
    readLatencies([`from,to,${heading}`, 'a,b,80'], 'x.csv', options).ms[0]![1]!;
  const probes = mesh(`time,source,target,${heading}`, (...probe) => (isCut(...probe) ? '' : '80'));
  const inLog = (options = {}): number | null => summaryOf(probes, options).pairs[0]!.latencyMs;
  expect([inTable(), inLog()]).toEqual([latencyMs, latencyMs]);
  expect([inTable({ roundTrip: false }), inLog({ roundTrip: false })]).toEqual([80, 80]);
  expect([inTable({ roundTrip: true }), inLog({ roundTrip: true })]).toEqual([40, 40]);
});

describe('the output of ping', () => {
  const english = (ping: number): string => `64 bytes from 192.0.2.1: icmp_seq=${ping} ttl=60 time=9.4 ms`;
  const german = (ping: number): string => `64 Bytes von 192.0.2.1: icmp_seq=${ping} ttl=60 Zeit=9,4 ms`;
  // The cut spans the turn of the year.
  const dateOf = (ping: number): Date => new Date(Date.UTC(2025, 11, 31, 23, 59, 30 + ping));
  const iso = (ping: number): string => dateOf(ping).toISOString();
  const clock = (ping: number): string => iso(ping).slice(11, 19);
  const day = (ping: number): string => (ping < 30 ? 'Dec 31' : 'Jan  1');

  it.each<[string, (ping: number) => string]>([
    ['a date and a bar', (ping) => `${iso(ping).slice(0, 10)} ${clock(ping)} | ${english(ping)}`],
    ['a date in brackets', (ping) => `[${iso(ping)}] ${english(ping)}`],
    ['the output of date', (ping) => `Wed ${day(ping)} ${clock(ping)} UTC ${iso(ping).slice(0, 4)}: ${english(ping)}`],
    ['the stamp of ts', (ping) => `${day(ping)} ${clock(ping)} ${english(ping)}`],
    ['the stamp of --apple-time', (ping) => `${clock(ping)}.009400 ${english(ping)}`],
    ['a Unix time', (ping) => `${START + ping} ${english(ping)}`],
    ['the stamp of -D, in German', (ping) => `[${START + ping}.0094] ${german(ping)}`],
  ])('has its cut with %s before each line', (_, lineOf) => {
    const pings = Array.from({ length: 60 }, (__, ping) => ping).filter((ping) => ping < 20 || ping >= 35);
    const { pairs, seconds } = summaryOf(
      ['PING example.org (192.0.2.1): 56 data bytes', ...pings.map(lineOf)].join('\n'),
    );
    expect(pairs).toMatchObject([{ cuts: 1, cutSeconds: expect.closeTo(15), gaps: 0, latencyMs: 4.7 }]);
    expect(seconds).toBeCloseTo(59);
  });
});

describe('reports of mtr with names', () => {
  function cutSecondsOf(target: string, routeAt: (minute: number) => readonly string[]): number {
    const rows = Array.from({ length: MINUTES }, (_, minute) =>
      routeAt(minute).map(
        (hop, index) => `MTR.0.95,${START + 60 * minute},OK,${target},${index + 1},${hop},0.00,10,0,9,9,9,9,0`,
      ),
    );
    return summaryOf(rows.flat().join('\n')).pairs[0]!.cutSeconds;
  }

  it.each(['203.0.113.9', 'www.example.org'])('are lost if they end at a router on the way to %s', (target) => {
    const route = ['_gateway', 'edge.isp.example', 'host9.example.org'];
    expect(cutSecondsOf(target, (minute) => route.slice(0, isDuring(minute) ? 2 : 3))).toBe(1_800);
  });

  it('are lost if they end in an error instead of an address', () => {
    const routeAt = (minute: number): string[] => (isDuring(minute) ? ['(no route to host)'] : ['_gateway', 'host9']);
    expect(cutSecondsOf('www.example.org', routeAt)).toBe(1_800);
  });

  it('are not lost if the name has moved to a nearer server', () => {
    const routeAt = (minute: number): string[] => ['_gateway', ...(isDuring(minute) ? ['cdn2'] : ['edge', 'cdn1'])];
    expect(cutSecondsOf('www.example.org', routeAt)).toBe(0);
  });
});

it('intervals with one source and no state are cuts', () => {
  const text = 'source,target,start,end\noslo,riga,0,600\noslo,bern,3600,3900\noslo,riga,7200,7800';
  expect(summaryOf(text)).toMatchObject({
    sites: 3,
    outages: 0,
    partitions: { partial: { count: 3, seconds: 1_500 } },
  });
});

it("a node of Kubernetes is down until it is ready, whatever its pods' and its other events say", () => {
  const items = [
    [0, 'Node', 'NodeReady'],
    [10, 'Node', 'NodeNotReady'],
    [11, 'Node', 'RegisteredNode'],
    [12, 'Pod', 'NodeNotReady'],
    [25, 'Node', 'NodeReady'],
  ].map(([minute, kind, reason]) => ({
    lastTimestamp: new Date(1_000 * (START + 60 * Number(minute))).toISOString(),
    involvedObject: { kind, name: kind === 'Node' ? 'w1' : 'web-0' },
    reason,
  }));
  expect(readTrace(JSON.stringify({ items }))).toMatchObject({ nodes: ['w1'], outages: [['w1', 600, 1_500]] });
});

it("Slurm's own row is no outage, and its aligned table asks for -P", () => {
  const rows = [
    ['Cluster', 'NodeName', 'TimeStart', 'TimeEnd', 'State', 'Reason'],
    ['alpha', '', '2026-03-01T00:00:00', 'Unknown', '', 'Cluster Registered TRES'],
    ['alpha', 'cn01', '2026-03-02T01:00:00', '2026-03-02T03:00:00', 'DOWN*', 'Not responding'],
  ];
  expect(readTrace(rows.map((cells) => cells.join('|')).join('\n'))).toMatchObject({
    outages: [['cn01', 0, 7_200]],
    notes: expect.stringContaining('names no node'),
  });
  const aligned = rows.map((cells) => cells.map((cell) => cell.padStart(24)).join(' '));
  expect(errorOf(aligned.join('\n'))).toContain('sacctmgr -P show event');
});

describe('the rows that hold the failures', () => {
  const samples = (failure: string): string => {
    const rowOf = (minute: number): string => `${START + 60 * minute},gateway,${isDuring(minute) ? failure : 'ok,0.3'}`;
    return ['timestamp,target,status,rtt_ms', ...Array.from({ length: MINUTES }, (_, minute) => rowOf(minute))].join(
      '\n',
    );
  };

  it.each(['LOSS', 'lost', 'no reply', 'timed out'])('may say %s', (word) => {
    expect(readTrace(samples(`${word},`)).outages).toEqual([['gateway', 600, 2_400]]);
  });

  it.each([
    ['an unknown state', samples('KAPUTT,')],
    ['an outage without an end', 'node,start,end\na,0,\na,7200,7800'],
    ['an outage without a year', 'node,start,end\na,2026-03-01 10:00,2026-03-01 10:10\nb,2 May 10:00,'],
  ])('are not to be skipped: %s', (_, text) => {
    expect(errorOf(text)).toMatch(/^x\.csv:\d+: /);
    expect(errorOf(text)).not.toContain('--skip-bad-rows');
  });

  it('may be the only malformed ones, which the hint says', () => {
    expect(errorOf(samples('down,,refused'))).toContain('would omit such rows, with any failures that they record');
  });
});

it('a table without a header may have an address between the node and its state', () => {
  const rows = [0, 1].flatMap((minute) =>
    ['alpha', 'beta', 'gamma'].map((host, index) => {
      const result = host === 'gamma' && minute === 0 ? 'DOWN,' : 'UP,87';
      return `2026-03-01 13:2${minute}:01,${host}.example.net,192.0.2.${index + 1},${result}`;
    }),
  );
  expect(readTrace(rows.join('\n'))).toMatchObject({ nodes: { length: 3 }, outages: [['gamma.example.net', 0, 60]] });
});

it('round trips that recur are no second series of RIPE Atlas', () => {
  const common = { dst_name: 'b.example.net', msm_id: 1, prb_id: 6, type: 'ping', step: 60 };
  const probes = Array.from({ length: MINUTES }, (_, minute) => {
    const rtt = isDuring(minute) ? -1 : 39.2 + (minute % 3) / 2;
    const result = Array.from({ length: 3 }, () => (isDuring(minute) ? { x: '*' } : { rtt }));
    return { ...common, result, rcvd: isDuring(minute) ? 0 : 3, sent: 3, avg: rtt, timestamp: START + 60 * minute };
  });
  const failedLookup = { ...probes[10], prb_id: 7, result: [{ error: 'dns resolution failed' }], sent: 0 };
  const steady = probes.map((probe, minute) => ({ ...probes[minute % 3], prb_id: 8, timestamp: probe.timestamp }));
  const text = JSON.stringify([failedLookup, ...probes, ...steady]);
  expect(summaryOf(text).pairs).toContainEqual(expect.objectContaining({ source: '6', cuts: 1, cutSeconds: 1_800 }));
});
