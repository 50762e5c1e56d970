import { compareText } from '../../checkers/values.js';
import { targeted } from '../../engine/faults/target-key.js';
import type { Fault, FaultFamily, Micros, ScriptedOperation } from '../../engine/index.js';
import { ms, seconds } from '../../engine/time.js';
import { HOLD_MAX } from '../../harness/self/check-run.js';
import { oneByOne, type Experiment, type Step } from '../../harness/self/experiment.js';
import { GAP } from '../../harness/self/serial-runs.js';
import { isSuccess } from '../../harness/self/requests.js';
import type { PlanRandom } from '../../harness/swarm/plan-random.js';
import { touches, type Effect, type Profile, type RequestProfile } from './profile.js';
import type { MatrixCell } from './request-matrix.js';

/** The work of one seed: some requests, and the ways in which they are interleaved or interrupted. */
export interface Subject {
  /** For example, `accept + reject`, or `pay + crash`. */
  readonly name: string;
  readonly cell: Pick<MatrixCell, 'requests' | 'fault'>;
  readonly prefix: readonly Step[];
  readonly experiments: readonly Experiment[];
  /** The time of the first request that only looks at the result. */
  readonly laterFrom?: Micros;
  /** See `Profile.settle`. */
  readonly settle: Micros;
  /** Set if the experiments have a fault. */
  readonly family?: FaultFamily;
  /** True if the requests change stored data and nothing crashes, so that restoring that data may undo them. */
  readonly isScreened: boolean;
  /** The requests that succeed when they run alone. */
  readonly succeeding: readonly string[];
}

/** One sweep over all pairs and fault points, from one state. */
export interface Round extends Profile {
  readonly number: number;
  readonly random: PlanRandom;
  readonly prefix: readonly Step[];
  /** A pause within which any request finishes. */
  readonly gap: Micros;
}

const HOLDS_MAX = 12;
const OFFSETS_MAX = 5;
const FAULT_POINTS_MAX = 24;
const LATER_REQUESTS_MAX = 3;
/** The time within which a service is expected to answer, so that a delay catches the answer. */
const REPLY_WINDOW: Micros = ms(20);
/** A reply is lost if its connection is reset, or if it comes after the usual timeouts. */
export const LOST_REPLY_DELAY: Micros = seconds(31);

/** Lists all pairs of requests, with those first that change the same data. */
export function pairSubjects(round: Round): Subject[] {
  const { requests, random, number } = round;
  const pairs = requests.flatMap((first, i) => requests.slice(i).map((second) => [first, second] as const));
  const conflict = (a: RequestProfile, b: RequestProfile): number =>
    a.writes.some((name) => b.writes.includes(name))
      ? 4
      : a.effects.some((effect) => touches(effect, b))
        ? 2
        : Math.sign(a.writes.length);
  const score = ([a, b]: (typeof pairs)[number]): number => conflict(a, b) + conflict(b, a);
  return pairs
    .sort((p, q) => score(q) - score(p))
    .map(([a, b]) => {
      const third = number >= 4 && random.chance(0.5) ? [random.pick(requests)] : [];
      return {
        ...concurrently(round, [...(number % 2 === 0 ? [a, b] : [b, a]), ...third]),
        name: `${a.name} + ${b.name}`,
        cell: { requests: [a.name, b.name].sort(compareText) },
      };
    });
}

function concurrently(round: Round, requests: readonly RequestProfile[]): Omit<Subject, 'name' | 'cell'> {
  const { servers, number, random, gap } = round;
  // The rounds alternate between several servers and one, and between equal values of $unique and different ones.
  const chains = requests.map((request, i) =>
    request
      .steps(`c${i + 1}`, number % 3 === 0 ? 1 : 1 + i)
      .map((step) => ({ ...step, target: servers[number % 4 < 2 ? i % servers.length : 0]! })),
  );
  const later = laterRequests(round, requests);
  const experiment = (first: number, delay: Micros, ...faults: Fault[]): Experiment => ({
    script: [
      ...chains.map((steps, i) => ({ ...steps.at(-1)!, at: i === first ? 0 : delay })),
      ...oneByOne(later, 2 * gap, gap),
    ],
    faults,
  });
  const contended = requests.flatMap(({ writes }, i) =>
    writes.filter((name) =>
      requests.some(
        (other, j) => j !== i && (other.writes.includes(name) || other.effects.some(({ words }) => words.has(name))),
      ),
    ),
  );
  const staggered = requests.flatMap((request, i) => {
    // The first round holds only one of two equal requests.
    if (number === 0 && requests.indexOf(request) < i) return [];
    const delay = request.duration + 2 * REPLY_WINDOW;
    const hold = Math.min(
      HOLD_MAX,
      requests.reduce((sum, { duration }) => sum + duration, 4 * REPLY_WINDOW),
    );
    const aimed = request.effects.filter((effect) => contended.some((name) => effect.words.has(name)));
    return [
      ...random
        .sample(number === 0 ? aimed : request.effects, HOLDS_MAX)
        .map((effect) => experiment(i, delay, delayedReply(chains[i]![0]!.target, effect, hold, delay))),
      ...random
        .sample(request.localSteps, OFFSETS_MAX)
        .map((time) => experiment(i, random.integer(Math.floor(time / 2), time))),
    ];
  });
  return {
    prefix: [...round.prefix, ...chains.flatMap((steps) => steps.slice(0, -1))],
    experiments: [experiment(0, 0), ...staggered, experiment(1, 1)],
    laterFrom: 2 * gap,
    settle: round.settle,
    isScreened: requests.some(({ writes }) => writes.length > 0),
    succeeding: requests.filter(({ reply }) => isSuccess(reply)).map(({ name }) => name),
  };
}

/** Returns requests that only read, and that may show state in memory, such as a stale cache. */
function laterRequests({ requests, random, servers }: Round, tried: readonly RequestProfile[]): Step[] {
  const reads = requests.filter(
    (one) => one.writes.length === 0 && isSuccess(one.reply) && one.steps('', 0).length === 1,
  );
  const chosen = new Set([...reads.filter((one) => tried.includes(one)), ...random.shuffled(reads)]);
  const ordered = [...chosen].filter(({ reply }) => reply.result !== undefined).slice(0, LATER_REQUESTS_MAX);
  return ordered.map((one) => ({ ...one.steps('c1', 1)[0]!, target: random.pick(servers) }));
}

function delayedReply(server: string, { peer, label, nth }: Effect, delay: Micros, until: Micros): Fault {
  const when = { sent: label, node: server, peer, nth, until };
  return { do: 'link', from: peer, to: server, rule: { latency: { constant: delay } }, for: REPLY_WINDOW, when };
}

/**
 * Lists a crash before each system call of each request that changes data, and the loss of each reply that it awaits.
 * @param retryAt returns the time at which a request is sent again, if it is idempotent
 */
export function faultSubjects(
  round: Round,
  families: readonly FaultFamily[],
  retryAt: (request: string) => Micros | undefined,
): Subject[] {
  const {
    servers: [server = ''],
    random,
    gap,
  } = round;
  return round.requests.flatMap((request) => {
    if (request.writes.length === 0) return [];
    const steps = request.steps('c1', 1).map((step) => ({ ...step, target: server }));
    const script = [0, retryAt(request.name) ?? []].flat().map((at): ScriptedOperation => ({ ...steps.at(-1)!, at }));
    const subjects = (family: FaultFamily, name: string, faults: readonly Fault[]): Subject[] =>
      random.sample(families.includes(family) ? faults : [], FAULT_POINTS_MAX).map((fault) => ({
        name: `${request.name} + ${name}`,
        cell: { requests: [request.name], fault: name },
        prefix: [...round.prefix, ...steps.slice(0, -1)],
        experiments: [{ script, faults: [fault] }],
        family,
        settle: round.settle,
        isScreened: false,
        succeeding: [],
      }));
    // A fresh start may need a few more calls, to open its connections.
    const crashes = Array.from({ length: request.systemCalls + 3 }, (_, i): Fault => {
      const when = { systemCall: '*', node: server, nth: i + 1, until: gap } as const;
      return targeted({ do: 'crash', target: server, scope: 'process', for: GAP, when });
    });
    const losses = request.effects.flatMap((effect): Fault[] => {
      const late = delayedReply(server, effect, LOST_REPLY_DELAY, gap);
      return [{ do: 'reset', keep: 1, when: late.when! }, late];
    });
    const failovers = request.writes.map((_, i): Fault =>
      targeted({
        do: 'failover',
        target: 'primary',
        for: GAP,
        when: { sent: 'WAL', nth: i + 1, until: gap },
      }),
    );
    return [
      ...subjects('crash', 'crash', crashes),
      ...subjects('link', 'lost reply', losses),
      ...subjects('failover', 'failover', failovers),
    ];
  });
}
