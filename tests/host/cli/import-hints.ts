import type { ReadOptions } from '../../../analysis/failure-logs/index.js';

/** An input for which `import` prints a hint, with the right reading once that is followed. */
export interface HintCase {
  readonly text: string;
  /** The flags with which the hint is printed. */
  readonly given?: string;
  /** The flags that it names. They must be in the output, unless `printed` has the form with a placeholder. */
  readonly follow: string;
  readonly printed?: string;
  /** A part of the JSON summary, or of the scenario that `--out x.yaml` writes. */
  readonly gives: object | string;
}

/** The same for a hint that only a pipe gets, because a file is read again. */
export interface PipeHintCase {
  readonly text: string;
  readonly printed: string;
  readonly follow: ReadOptions;
  readonly gives: object;
}

const START = 1_772_359_200;
const OUT = '--out x.yaml';

const lines = (...rows: readonly (string | readonly string[])[]): string => `${rows.flat().join('\n')}\n`;
const isOff = (minute: number): boolean => minute >= 10 && minute < 20;

/** Returns the rows of each minute, each after its time. */
function minutes(cellsOf: (minute: number) => string | readonly string[], count = 40): string[] {
  const rowsOf = (minute: number): string[] =>
    [cellsOf(minute)].flat().map((cells) => `${START + 60 * minute},${cells}`);
  return Array.from({ length: count }, (_, minute) => rowsOf(minute)).flat();
}

function series(...all: readonly (readonly [labels: object, usual: string, unusual: string])[]): string {
  const result = all.map(([metric, usual, unusual]) => ({
    metric,
    values: Array.from({ length: 40 }, (_, minute) => [START + 60 * minute, isOff(minute) ? unusual : usual]),
  }));
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } });
}

const state = (minute: number): string => (isOff(minute) ? 'down' : 'up');
const rtt = (minute: number): string => (isOff(minute) ? '' : '20');
const TEN_MINUTES_DOWN = { outages: 1, downSeconds: { mean: 600 } };
const TEN_MINUTES_CUT = { pairs: [{ cutSeconds: 600 }] };
const AB = { source: 'a', target: 'b' };
const TWO_OUTAGES = 'node,start,end\na,0,600\nb,3000,3600';
const WITH_GAP = lines(
  'time,host,status',
  minutes((minute) => (isOff(minute) ? [] : 'a,up')),
);
const LINK_WITH_GAP = lines(
  'time,source,target,rtt',
  minutes((minute) => (isOff(minute) ? [] : 'a,b,20')),
);
const TWO_CHECKS = lines(
  'time,host,check,status',
  minutes((minute) => ['a,disk,up', `a,http,${state(minute)}`]),
);
const ONE_PROBER = lines(
  'time,source,target,status',
  minutes((minute) => `a,b,${state(minute)}`),
);
const NO_END = 'node,start,end\na,0,\na,7200,7800';
const UNKNOWN_STATE = lines(
  'time,host,status',
  minutes((minute) => `a,${isOff(minute) ? 'degraded' : 'up'}`),
);
const INFLUX = lines(
  '_time,_start,_stop,_value',
  minutes((minute) => `${START},${START + 2_400},${isOff(minute) ? -1 : 20}`),
);
const HEARTBEATS = Array.from({ length: 40 }, (_, minute) => ({ time: START + 60 * minute, status: state(minute) }));

const OF_TABLES: readonly HintCase[] = [
  {
    text: lines('time,host,state', ['2025-01-06 10:00 CST,a,down', '2025-01-06 03:00 UTC,a,up']),
    follow: '--time-zone Asia/Shanghai',
    printed: 'pass --time-zone America/Chicago or Asia/Shanghai',
    gives: { downSeconds: { mean: 3_600 } },
  },
  {
    text: 'start,duration\n2026-03-01 10:00,10',
    printed: '--duration-unit with',
    follow: '--duration-unit min',
    gives: TEN_MINUTES_DOWN,
  },
  { text: 'start,duration\n2026-03-01 10:00,10:00', follow: '--duration-unit min', gives: TEN_MINUTES_DOWN },
  {
    text: 'box,start,end\na,0,600\nb,0,600',
    printed: '--columns node=COLUMN',
    follow: '--columns node=box',
    gives: { nodes: 2 },
  },
  {
    text: 'host,Affected Site,start,end\na,x,0,9\nb,x,20,29\nc,y,40,49',
    follow: '--columns node=2',
    gives: { nodes: 2 },
  },
  { text: 'node,start,end,status\na,0,600,0\na,600,6000,1', follow: '--columns state=4', gives: TEN_MINUTES_DOWN },
  { text: 'node,start,end,share\na,0,600,7', follow: '--columns severity=', gives: TEN_MINUTES_DOWN },
  {
    text: 'node,start,end,severity\na,0,600,major',
    follow: '--severity minor=0.1,major=0.5',
    gives: { availability: 0.5 },
  },
  {
    text: lines(
      'time,host,status',
      minutes((minute) => [`a,${Number(isOff(minute))}`, 'b,0']),
    ),
    follow: '--down 1,2',
    gives: TEN_MINUTES_DOWN,
  },
  { text: UNKNOWN_STATE, follow: '--down degraded,down', gives: TEN_MINUTES_DOWN },
  { text: 'time,host,state\n0,a,down\n9000,a,down', follow: '--lasts 1h', gives: { outages: 2 } },
  { text: 'time,host\n0,a\n9000,a', follow: '--lasts 1h', gives: { outages: 2 } },
  {
    text: 'time,host,bis\n0,a,600',
    printed: '--columns end=COLUMN',
    follow: '--columns end=bis',
    gives: TEN_MINUTES_DOWN,
  },
  {
    text: 'node,start,end,mood\na,0,600,bad\na,600,900,good',
    given: '--down bad',
    printed: '--columns state=COLUMN',
    follow: '--columns state=mood',
    gives: TEN_MINUTES_DOWN,
  },
  {
    text: '_time,_start,_stop,_value\n0,0,900,0\n600,0,900,1',
    follow: '--columns time=_time,state=_value',
    gives: TEN_MINUTES_DOWN,
  },
  { text: INFLUX, follow: '--as uplink --columns latency=_value', gives: TEN_MINUTES_CUT },
  {
    text: 'wann,wie\n0,heil\n600,kaputt',
    given: '--down kaputt',
    follow: '--columns time=1,state=2',
    gives: { outages: 1 },
  },
  { text: 'node,start,end\na,0,600\nb,soon,700', follow: '--skip-bad-rows', gives: TEN_MINUTES_DOWN },
  { text: 'node,start,end\na,45000,45600', follow: '--unit s', gives: TEN_MINUTES_DOWN },
  { text: 'node,start,end\na,45000,45001', follow: '--unit days', gives: { seconds: 86_400 } },
  { text: NO_END, follow: '--lasts 1h', gives: { outages: 2 } },
  {
    text: 'node,start,end,share\na,0,,0.5\na,7200,7800,1',
    printed: 'is missing, pass --lasts',
    follow: '--lasts 1h',
    gives: { outages: 2 },
  },
  { text: WITH_GAP, follow: '--missing lost', gives: TEN_MINUTES_DOWN },
  {
    text: lines(
      'time,host,status',
      minutes((minute) => (isOff(minute) && minute > 11 ? [] : `a,${state(minute)}`)),
    ),
    printed: 'drops nodes that are down, pass --missing lost',
    follow: '--missing lost',
    gives: TEN_MINUTES_DOWN,
  },
  { text: WITH_GAP, follow: '--missing up', gives: { outages: 0, unobserved: 0 } },
  { text: TWO_CHECKS, follow: '--where check=http', gives: TEN_MINUTES_DOWN },
  { text: TWO_CHECKS, follow: '--columns node=host+check', gives: { nodes: 2, ...TEN_MINUTES_DOWN } },
  { text: 'from,to,latency,date\na,b,10,2026-03-01\nb,c,20,2026-03-02', follow: '--as links', gives: { sites: 3 } },
  { text: 'a,b,10\nb,c,20', given: '--as latencies', follow: '--columns from=1,to=2,latency=3', gives: { places: 3 } },
];

const OF_JSON: readonly HintCase[] = [
  {
    text: JSON.stringify({ beats: { 1: HEARTBEATS, 2: HEARTBEATS } }),
    follow: "--records 'beats.*'",
    gives: { nodes: 2, outages: 2 },
  },
  {
    text: JSON.stringify({ beats: { 1: HEARTBEATS, 2: HEARTBEATS } }),
    follow: '--records beats.2',
    gives: TEN_MINUTES_DOWN,
  },
  {
    text: JSON.stringify({ data: { items: HEARTBEATS[0] } }),
    given: '--records rows',
    follow: '--records data.items',
    gives: { nodes: 1 },
  },
  {
    text: series([{ __name__: 'ALERTS', instance: 'a' }, '0', '1']),
    follow: '--down 1 --columns node=metric.instance',
    gives: TEN_MINUTES_DOWN,
  },
  {
    text: series([{ __name__: 'ping_rtt_ms', instance: 'a' }, '20', '-1']),
    follow: '--as uplink',
    gives: TEN_MINUTES_CUT,
  },
  {
    text: series([{ __name__: 'drops', ...AB }, '0', '1']),
    given: '--as links',
    follow: '--columns loss=values',
    gives: TEN_MINUTES_CUT,
  },
  { text: series([AB, '20', '-1']), given: '--as links', follow: '--columns latency=values', gives: TEN_MINUTES_CUT },
  {
    text: series([{ __name__: 'probe_duration_seconds', ...AB }, '0.02', '0.2']),
    given: '--as links',
    follow: '--columns latency=values',
    gives: { latencyPeriods: 1 },
  },
  {
    text: series([{ ...AB, af: '6' }, '1', '0'], [{ ...AB, af: '4' }, '1', '1']),
    given: '--as links',
    follow: '--where metric.af=6',
    gives: TEN_MINUTES_CUT,
  },
  { text: '{"data":[1,0,0,1]}', follow: '--every 5min', gives: TEN_MINUTES_DOWN },
  {
    text: JSON.stringify({
      incidents: [
        {
          page_id: 'p',
          shortlink: 's',
          status: 'resolved',
          started_at: '2026-03-01T10:00:00Z',
          impact: 'major',
          created_at: '2026-03-01T10:00:00Z',
          resolved_at: '2026-03-01T10:10:00Z',
          incident_updates: [],
          components: [{ name: 'api' }, { name: 'web' }],
        },
      ],
    }),
    follow: '--columns node=',
    gives: { nodes: 1, ...TEN_MINUTES_DOWN },
  },
];

const OF_LINKS: readonly HintCase[] = [
  {
    text: 'time,source,target\n0,a,b\n600,a,b',
    given: '--as links',
    follow: '--lasts 1min',
    gives: { pairs: [{ cuts: 2 }] },
  },
  {
    text: lines(
      'time,source,target,bad',
      minutes((minute) => `a,b,${Number(isOff(minute))}`),
    ),
    given: '--as links',
    printed: '--columns loss=COLUMN',
    follow: '--columns loss=bad',
    gives: TEN_MINUTES_CUT,
  },
  {
    text: lines(
      'time,source,target,out,back',
      minutes((minute) => `a,b,5,${isOff(minute) ? 0 : 5}`),
    ),
    given: '--columns received=back',
    printed: '--columns sent=COLUMN',
    follow: '--columns sent=out',
    gives: TEN_MINUTES_CUT,
  },
  {
    text: lines(
      'time,wer,target,rtt',
      minutes((minute) => `a,b,${rtt(minute)}`),
    ),
    printed: '--columns from=COLUMN',
    follow: '--columns from=wer',
    gives: { pairs: [{ source: 'a', cutSeconds: 600 }] },
  },
  {
    text: lines(
      'time,host,rtt',
      minutes((minute) => `b,${rtt(minute)}`),
    ),
    follow: '--as links',
    gives: { sites: 2, ...TEN_MINUTES_CUT },
  },
  {
    text: lines(
      'time,source,target,status',
      minutes((minute) => [`a,c,${state(minute)}`, `b,c,${state(minute)}`]),
    ),
    printed: '--columns node=COLUMN',
    follow: '--columns node=target',
    gives: TEN_MINUTES_DOWN,
  },
  {
    text: lines(
      'time,source,target,status',
      minutes((minute) => (isOff(minute) ? 'a,b,down' : ['a,b,up', 'b,a,up'])),
    ),
    given: OUT,
    follow: '--means partition',
    gives: 'do: partition',
  },
  {
    text: 'source,target,start,end\na,b,0,600',
    follow: '--direction one-way',
    gives: { partitions: { oneWay: { seconds: 600 } } },
  },
  {
    text: lines(
      'time,source,target,status',
      minutes((minute) => [`a,b,${state(minute)}`, 'b,a,up']),
    ),
    follow: '--direction both',
    gives: { partitions: { oneWay: { count: 0 } } },
  },
  {
    text: 'time,source,target,status\n0,a,b,down\n6000,a,b,up\n0,b,c,up',
    printed: 'for probes, pass --every',
    follow: '--every 10min --cut-after 1',
    gives: { pairs: [{ cutSeconds: 600 }, {}] },
  },
  {
    text: lines(
      'time,source,target,rtt',
      minutes((minute) => `a,b,${minute === 9 ? '' : 20}`),
    ),
    follow: '--cut-after 1',
    gives: { pairs: [{ cutSeconds: 60 }] },
  },
  { text: LINK_WITH_GAP, follow: '--missing lost', gives: TEN_MINUTES_CUT },
  { text: LINK_WITH_GAP, follow: '--missing up', gives: { pairs: [{ gaps: 0, cuts: 0 }] } },
  {
    text: lines(
      'time,source,target,latency',
      minutes(() => 'a,b,20000000'),
    ),
    printed: 'pass --latency-unit',
    follow: '--latency-unit ns',
    gives: { pairs: [{ latencyMs: 20 }] },
  },
  { text: ONE_PROBER, follow: '--as uplink', gives: TEN_MINUTES_CUT },
  { text: ONE_PROBER, follow: '--as links', gives: TEN_MINUTES_CUT },
  {
    text: lines(
      'wann,wer,wen,weg',
      minutes((minute) => `a,b,${Number(isOff(minute))}`),
    ),
    given: '--as links',
    follow: '--columns time=1,from=2,to=3,loss=4',
    gives: TEN_MINUTES_CUT,
  },
  {
    text: lines(
      'time,source,target,hop,rtt',
      minutes((minute) => ['a,b,1,2', `a,b,2,${rtt(minute)}`]),
    ),
    follow: '--where hop=2',
    gives: TEN_MINUTES_CUT,
  },
];

const OF_REPLAYS: readonly HintCase[] = [
  {
    text: 'source,target,start,end\na,b,0,600',
    given: `${OUT} --nodes 3 --fill shifted`,
    follow: '--fill healthy',
    gives: 'nodes: 3',
  },
  { text: TWO_OUTAGES, given: `${OUT} --nodes 3`, follow: '--fill healthy', gives: 'n3 is a node that never fails' },
  { text: TWO_OUTAGES, given: `${OUT} --nodes 3`, follow: '--fill shifted', gives: 'n3 is a, shifted' },
  {
    text: 'node,rack,start,end\na,r1,0,600\nb,r2,3000,3600',
    given: `${OUT} --means zone`,
    follow: '--zone rack',
    gives: 'n1 is a, in r1',
  },
];

export const HINT_CASES: readonly HintCase[] = [...OF_TABLES, ...OF_JSON, ...OF_LINKS, ...OF_REPLAYS];

/** More rows than the format is detected from. */
const LONG = 6_000;

export const PIPE_HINT_CASES: readonly PipeHintCase[] = [
  {
    text: lines(
      'time,source,target,loss',
      minutes((minute) => [`a,b,${minute === LONG - 1 ? 50 : 0}`, 'b,a,0'], LONG),
    ),
    printed: '--loss-unit percent',
    follow: { lossUnit: 'percent' },
    gives: { nodes: ['a', 'b'] },
  },
  {
    text: lines(
      'time,host,rtt',
      minutes((minute) => `b,${rtt(minute)}`),
    ),
    printed: '--as uplink',
    follow: { format: 'uplink' },
    gives: { format: 'uplink' },
  },
  {
    text: lines(
      'time,source,target,status',
      minutes((minute) => `${minute === LONG - 1 ? 'c' : 'a'},b,up`, LONG),
    ),
    printed: '--as links',
    follow: { format: 'links' },
    gives: { nodes: ['a', 'b', 'c'] },
  },
  {
    text: lines(
      Array.from({ length: 200_001 }, (_, time) => `${2 * time} a up`),
      '5 a down',
    ),
    printed: '--unsorted',
    follow: { unsorted: true },
    gives: { outages: [['a', 5, 6]] },
  },
  {
    text: lines(
      'time,host,state',
      ['01:00,a,up', '02:50,a,down', '02:10,a,up'].map((row) => `2025-10-26 ${row}`),
    ),
    printed: '--time-zone Europe/Berlin',
    follow: { timeZone: 'Europe/Berlin' },
    gives: { outages: [['a', 6_600, 7_800]] },
  },
];
