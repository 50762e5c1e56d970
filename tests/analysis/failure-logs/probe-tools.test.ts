import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import {
  readRecord,
  relive,
  summariseLinks,
  type LinkSummary,
  type ReadOptions,
} from '../../../analysis/failure-logs/index.js';
import { NIGHTLY } from '../../optional.js';
import { errorOf } from './read-trace.js';

const START = 1_772_323_200;

function summaryOf(lines: readonly string[], options: ReadOptions = {}): LinkSummary {
  return summariseLinks(readRecord(lines.join('\n'), 'home.log', options));
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

const HEADER = 'PING x.org (192.0.2.7) 56(84) bytes of data.';
const stamp = (seconds: number): string => `[${(START + seconds).toFixed(6)}] `;
const replyText = (number: number): string =>
  `64 bytes from x.org (192.0.2.7): icmp_seq=${number % 65_536} ttl=60 time=8.00 ms`;
const reply = (number: number, start = 0): string => stamp(start + number + 0.008) + replyText(number);
const notice = (number: number): string => `${stamp(number + 1)}no answer yet for icmp_seq=${number}`;
const summary = (count: number): string[] => [
  '',
  '--- x.org ping statistics ---',
  `${count} packets transmitted, 1 received, 25% packet loss, time 9ms`,
];

/** One minute of pings, in which numbers 21 to 35 get these lines. */
function minute(lost: (number: number) => string[]): string[] {
  return [
    HEADER,
    ...range(1, 20).map((n) => reply(n)),
    ...range(21, 35).flatMap(lost),
    ...range(36, 60).map((n) => reply(n)),
  ];
}

function expectCut({ pairs }: LinkSummary, seconds: number): void {
  expect(pairs).toMatchObject([{ source: 'home', cuts: 1, gaps: 0, loss: 0, latencyMs: 8 / 2 }]);
  expect(pairs[0]!.cutSeconds).toBeCloseTo(seconds, 1);
}

describe('the output of ping', () => {
  it.each<[string, (number: number) => string[]]>([
    ['no line', () => []],
    ['the notice of -O', (number) => [notice(number)]],
    ['an error', (number) => [`${stamp(number + 3)}From 192.0.2.1 icmp_seq=${number} Destination Host Unreachable`]],
    ['a message without a number', () => ['ping: sendmsg: Network is unreachable']],
  ])('has a cut of 15 s if each of 15 lost pings has %s', (_, lost) => {
    expectCut(summaryOf([...minute(lost), ...summary(60)]), 15);
  });

  it('has no cut if the replies come after their notices, or twice', () => {
    const late = (number: number): string[] => [notice(number), reply(number), `${reply(number)} (DUP!)`];
    expect(summaryOf(minute(late)).pairs).toMatchObject([{ cuts: 0, loss: 0 }]);
  });

  it('ends in a cut if the summary counts further pings', () => {
    expectCut(summaryOf([HEADER, ...range(1, 20).map((n) => reply(n)), ...summary(31)]), 10);
  });

  it('continues beyond the last sequence number', () => {
    expectCut(summaryOf([...range(65_500, 65_530), ...range(65_546, 65_580)].map((n) => reply(n))), 15);
  });

  it('loses nothing between two runs, even without their headers', () => {
    const lines = [0, 600, 1_200].flatMap((start) => range(1, 30).map((number) => reply(number, start)));
    expect(summaryOf(lines).pairs).toMatchObject([{ cuts: 0, loss: 0, gaps: 2 }]);
  });

  it('takes its times from the sequence numbers if it has no timestamps', () => {
    const lines = minute(() => []).map((line) => line.replace(/^\[.*\] /, ''));
    expectCut(summaryOf(lines), 15);
    expectCut(summaryOf(lines, { everySeconds: 2 }), 30);
  });

  it('names its target with --as links', () => {
    expect(
      summaryOf(
        minute(() => []),
        { format: 'links' },
      ).pairs,
    ).toMatchObject([{ source: 'home', target: 'x.org', cuts: 1 }]);
  });

  it('counts its headers and statistics as other lines', () => {
    const lines = [...minute((number) => [notice(number)]), ...summary(60), 'rtt min/avg/max/mdev = 8/8/8/0 ms'];
    const { readings } = readRecord([...lines, ...lines].join('\n'), 'home.log');
    expect(readings).toMatchObject([{ rows: 2 * 60, otherLines: 2 * 4 }]);
  });

  it('is refused with advice if its lines have another prefix', () => {
    const lines = range(1, 5).map((number) => `Mon 10:00:0${number} - ${replyText(number)}`);
    expect(errorOf(lines.join('\n'))).toContain('ping -D -O');
  });

  it('is refused if it implies more pings than fit into memory', () => {
    expect(errorOf([HEADER, reply(1), ...summary(1e12)].join('\n'))).toContain('lost probes that have no row');
  });
});

const MTR_HEADER = 'Mtr_Version,Start_Time,Status,Host,Hop,Ip,Loss%,Snt, ,Last,Avg,Best,Wrst,StDev,';

/** Half an hour of reports. The router at hop 1 always drops 40 %, and minutes 10 to 19 end with these hops. */
function mtrReports(failedHops: readonly string[]): string[] {
  return range(0, 29).flatMap((number) => {
    const last = number >= 10 && number < 20 ? failedHops : ['198.51.100.8,0.00,10,0,12,12.4,11,13,0.3'];
    const hops = ['192.0.2.1,40.00,10,4,0.7,0.9,0.6,1.2,0.1', ...last];
    return [
      MTR_HEADER,
      ...hops.map((hop, index) => `MTR.0.95,${START + 60 * number},OK,198.51.100.8,${index + 1},${hop}`),
    ];
  });
}

describe('the reports of mtr', () => {
  const SILENT = '???,100.00,10,10,0.00,0.00,0.00,0.00,0.00';
  const reports = mtrReports([SILENT]);

  it.each<[string, readonly string[]]>([
    ['with a header for each', reports],
    ['without headers', reports.filter((line) => line !== MTR_HEADER)],
    ['in reverse order', [MTR_HEADER, ...reports.toReversed()]],
    ['that end at a router', mtrReports([])],
  ])('show the cut at their last hop: %s', (_, lines) => {
    expect(summaryOf(lines)).toMatchObject({
      lossPeriods: 0,
      pairs: [{ cuts: 1, cutSeconds: 600, loss: 0, latencyMs: 12.4 / 2 }],
    });
  });

  it('get the line and the value of a bad cell', () => {
    expect(errorOf([...reports, 'MTR.0.95,soon,OK,x,1,x,0,10,0,1,1,1,1,0'].join('\n'))).toContain(
      'x.csv:91: expected a Unix time in Start_Time, got "soon"',
    );
  });
});

/** Reports that name their target. `Host` and `Ip` then share names, like the source and the target of a general table. */
const NAMED_REPORTS = mtrReports(['???,100.00,10,10,0.00,0.00,0.00,0.00,0.00']).map((line) =>
  line.replaceAll('198.51.100.8', 'x.org'),
);
const REPORTS_OF_TWO_TARGETS = NAMED_REPORTS.flatMap((line) => [line, line.replaceAll('x.org', 'y.org')]);

describe.each([
  { tool: 'ping', lines: [...minute((number) => [notice(number)]), ...summary(60)], cutSeconds: 15 },
  { tool: 'mtr', lines: NAMED_REPORTS, cutSeconds: 600 },
  { tool: 'mtr', lines: REPORTS_OF_TWO_TARGETS, cutSeconds: 600 },
  { tool: 'mtr', lines: REPORTS_OF_TWO_TARGETS.filter((line) => line !== MTR_HEADER), cutSeconds: 600 },
])('the format of $tool (case %#)', ({ tool, lines, cutSeconds }) => {
  it.each([tool, 'uplink', 'links'])('is still chosen with --as %s', (format) => {
    const record = readRecord(lines.join('\n'), 'home.log', { format });
    expect(record.readings).toMatchObject([{ description: expect.stringContaining(tool) }]);
    const [first] = summariseLinks(record).pairs;
    expect(first).toMatchObject({ source: 'home', cuts: 1, cutSeconds: expect.closeTo(cutSeconds, 1) });
  });
});

it.each([
  ['ping', [...minute((number) => [notice(number)]), ...summary(60)]],
  ['mtr', mtrReports([])],
])('the output of %s is read or refused, whatever its numbers and its order', NIGHTLY, async (_, lines) => {
  const line = fc.nat(lines.length - 1);
  const number = fc.constantFrom('', '0', '1', '-1', '999', '99999999999', '1e308', '0.000001', 'x', '"');
  const edits = fc.array(fc.tuple(line, line, fc.nat(12), number), { maxLength: 8 });
  const property = fc.property(edits, fc.constantFrom<ReadOptions>({}, { format: 'links' }), (all, options) => {
    const edited = [...lines];
    for (const [target, source, position, value] of all) {
      let count = 0;
      edited[target] = edited[source]!.replaceAll(/[\d.]+/g, (old) => (count++ === position ? value : old));
    }
    try {
      const record = readRecord(edited.join('\n'), 'x.log', { ...options, skipBadRows: true });
      JSON.stringify([summariseLinks(record), relive(record)], (key, value: unknown) => {
        if (typeof value === 'number') expect(value >= 0 && value < Infinity, key).toBe(true);
        return value;
      });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
