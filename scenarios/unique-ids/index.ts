import { raft } from '../../protocols/raft/protocol.js';
import { uniqueIds, type UniqueIds } from '../../protocols/unique-ids/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { designs } from './experiments/designs.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';

type Options = Partial<UniqueIds['options']>;

function servers(nodes: number, options: Options): SystemDefinition['parts'] {
  return { ids: { protocol: uniqueIds, nodes, options } };
}

function serversWithStore(options: Options): SystemDefinition['parts'] {
  return {
    ids: { protocol: uniqueIds, nodes: 3, options, uses: { store: 'store' } },
    store: { protocol: raft, nodes: 3 },
  };
}

const check = { consistency: 'linearizable', model: 'unique-ids' } as const;
const operations = [{ request: 'generate', args: {} }];

/** Three clients ask one server together every 10 ms, so a clock that steps back by 50 ms repeats used timestamps. */
const bursts = {
  clocks: true,
  network: { latency: '1ms' },
  clients: { count: 3, think: '8ms', stop: '300ms', operations },
  check,
  until: '500ms',
} satisfies Partial<SystemDefinition>;

const stepBack = { do: 'clock', target: 'ids', jump: '-50ms', at: '105ms' } as const;

const restart = [stepBack, { do: 'crash', target: 'ids', at: '104ms', for: '2ms' }] as const;

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...bursts,
    name: 'unique-ids/clock-steps-back',
    summary: 'The clock of a Snowflake server without a guard steps back by 50 ms, and the server repeats its ids.',
    teaches:
      'A Snowflake id is unique only if its server never sees the same millisecond twice. Time synchronisation can ' +
      'step a clock back. unique-ids/clock-guard shows the fix.',
    parts: servers(1, { guard: 'none' }),
    faults: [stepBack],
    expects: { violation: 'linearizable' },
  },
  {
    ...bursts,
    name: 'unique-ids/clock-guard',
    summary: 'The same clock step, but the server remembers its latest timestamp and waits for the clock to pass it.',
    teaches:
      'The guard trades availability for uniqueness. The server also waits when the sequence numbers of a ' +
      'millisecond run out; here it has only four, in place of 4,096.',
    parts: servers(1, { guard: 'memory', idsPerMs: 4 }),
    faults: [stepBack],
    availability: 1,
  },
  {
    ...bursts,
    name: 'unique-ids/restart',
    summary: 'The clock steps back while the server restarts. A guard that is kept in memory does not notice.',
    teaches:
      'The latest timestamp is lost with the process, so the restarted server trusts its clock and repeats its ids. ' +
      'unique-ids/stored-timestamp shows the fix.',
    parts: servers(1, { guard: 'memory' }),
    faults: [...restart],
    expects: { violation: 'linearizable' },
  },
  {
    ...bursts,
    name: 'unique-ids/stored-timestamp',
    summary:
      'The same restart, but the server has stored a limit on its timestamps and waits for the clock to pass it.',
    teaches:
      'Storing every timestamp would cost a sync per millisecond, so the server stores a limit reserveMs ahead of ' +
      'its clock. The price is a pause of up to reserveMs after every restart, in addition to the clock step.',
    parts: servers(1, { reserveMs: 40 }),
    faults: [...restart],
    availability: 1,
  },
  {
    name: 'unique-ids/leased-ranges',
    summary: 'Three servers lease ranges of ids from Raft. One server restarts, and the Raft leader crashes.',
    teaches:
      'Servers that hold a range keep issuing ids during the election, and a restart only leaves a gap. With --bug ' +
      'overwrites-counter, servers that read the counter at the same time lease the same range.',
    parts: serversWithStore({ design: 'ranges', rangeSize: 20 }),
    network: { latency: '3ms' },
    clients: { count: 6, target: 'random', start: '600ms', think: '40ms', timeout: '400ms', operations },
    faults: [
      { do: 'crash', target: 'ids-1', at: '900ms', for: '50ms' },
      { do: 'crash', target: 'store/leader', at: '1200ms', for: '500ms' },
    ],
    check,
    progress: '1s',
    until: '2800ms',
  },
  {
    name: 'unique-ids/stormy',
    summary: 'Random faults hit three id servers and their store while clocks step back. The design varies by seed.',
    teaches: 'No design issues an id twice, and each serves requests again once the faults have ended.',
    parts: serversWithStore({ rangeSize: 5, idsPerMs: 2, reserveMs: 20 }),
    clients: { count: 8, target: 'random', think: { exponential: { mean: '60ms' } }, timeout: '300ms', operations },
    // A step of several seconds, as in the family `clock`, rightly stops Snowflake for longer than the progress limit.
    faults: [
      { do: 'clock', target: { random: 1, of: 'ids' }, jump: '-60ms', at: '100ms', every: '100ms', times: 15 },
      {
        do: 'clock',
        target: 'subject',
        jump: '-30ms',
        when: { mark: 'sequence-exhausted', until: '1500ms' },
        times: 5,
      },
      { do: 'clock', target: 'ids', jump: '-300ms', at: '1s' },
    ],
    check,
    progress: '1500ms',
    until: '4s',
    swarm: {
      families: ['crash', 'pause', 'partition', 'link'],
      options: { 'ids/design': ['snowflake', 'ticket', 'ranges'], 'ids/prefetch': [true, false] },
    },
  },
  designs,
];
