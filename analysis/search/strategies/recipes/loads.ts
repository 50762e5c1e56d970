import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import type { ClientsConfig, OpeningPhase } from '../../../../engine/index.js';
import { requestsOf } from '../../../../engine/operations/requests-of.js';
import { ONE_OF, variablesOf } from '../../../../engine/operations/template.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { drawHabits, type HabitTable, type Timeouts } from '../habits.js';
import { drawRareWeights, drawRelatingMix, drawRequestMix, mostlyReads } from './request-weights.js';

export type Load = Omit<OpeningPhase, 'until'>;

/** The behaviour of the clients during the faults of a run. Null stands for the scenario's own setting. */
export interface LoadHabits {
  /** The mean time between a client's requests. */
  readonly think: Timeouts | null;
  /** The time after which a client gives up on a request. */
  readonly patience: Timeouts | null;
  /** True if clients that retry keep their timeout, so that their attempts can outlast a fault. */
  readonly sparesRetries: boolean;
  readonly extraClients: number;
  readonly keys: 1 | null;
  /** The probability that a `$oneOf` repeats a recent value. */
  readonly collisions: number;
  /** True if clients ignore redirects, and so keep asking a deposed leader while others already use the new one. */
  readonly asksAnyNode: boolean;
  /** With null, only the rare requests vary. */
  readonly requests: 'mostly reads' | 'random mix' | 'relating mix' | 'as written' | null;
}

export const LOADS = {
  /** Each client sends a few requests in a period, and soon gives up on a node that is cut off. */
  roaming: {
    think: [
      [1 / 100, 1 / 30],
      [1 / 30, 1 / 10],
      [1 / 10, 1 / 4],
    ],
    patience: [
      [1 / 3, 0.7],
      [0.7, 1.5],
      [1.5, 4],
    ],
    sparesRetries: [false, true],
    extraClients: [0, 0, 0, 3],
    keys: [1, 1, null],
    collisions: [0, 0, 0.4, 0.8],
    asksAnyNode: [true, true, false],
    requests: ['mostly reads', 'mostly reads', 'mostly reads', 'random mix', 'random mix', null],
  },
  /** Clients mostly keep their own pace, so that a series of requests succeeds before a fault matters. */
  varied: {
    think: [null, [1 / 30, 1 / 8]],
    patience: [null, null, null, [1 / 4, 1 / 2]],
    sparesRetries: [true],
    extraClients: [0, 0, 0, 2],
    keys: [1, null],
    collisions: [0, 0, 0, 0.4, 0.8],
    asksAnyNode: [false, false, true],
    requests: ['mostly reads', 'random mix', 'random mix', null],
  },
  /** Clients hardly pause, so their requests meet in the middle of each other. */
  racing: {
    think: [[0, 1 / 20]],
    patience: [null],
    sparesRetries: [true],
    extraClients: [0, 2, 2],
    keys: [1, 1, null],
    collisions: [0, 0, 0.4, 0.8],
    asksAnyNode: [false, false, true],
    requests: ['random mix', 'random mix', 'random mix', null],
  },
  /** A race shows only if few other requests overlap it, because they could explain its replies. */
  relating: {
    think: [[0, 0]],
    patience: [null],
    sparesRetries: [true],
    extraClients: [2, 3],
    keys: [1],
    collisions: [0, 0.4],
    asksAnyNode: [false],
    requests: ['relating mix'],
  },
  /**
   * Clients ask any node, and so often that they reach two leaders within one lease. With less patience they would find no
   * more, and their unanswered requests would make the check slow.
   */
  watchful: {
    think: [[1 / 30, 1 / 30]],
    patience: [[1, 1]],
    sparesRetries: [false],
    extraClients: [2],
    keys: [1, null],
    collisions: [0],
    asksAnyNode: [true],
    requests: ['as written'],
  },
  /** Clients give up on a deposed leader soon enough to reach its successor. */
  impatient: {
    think: [[1 / 16, 1 / 3]],
    patience: [[1 / 8, 1 / 3]],
    sparesRetries: [false],
    extraClients: [0],
    keys: [1, 1, null],
    collisions: [0, 0.5],
    asksAnyNode: [false],
    requests: [null],
  },
  /** One run in five has enough operations to reach thresholds such as the size of a snapshot. */
  crowded: {
    think: [[1 / 10, 1 / 2]],
    patience: [[0, 1], [0, 1], null],
    sparesRetries: [false],
    extraClients: [0, 1, 2, 4, 12],
    keys: [1, 1, 1, null],
    collisions: [0, 0, 0.4, 0.8],
    asksAnyNode: [false, false, false, false, true],
    requests: ['random mix', null, null],
  },
  /** Batches and logs fill only under a high load, but a lost write shows only if a read comes before the next write. */
  busy: {
    think: [[0, 1 / 4]],
    patience: [[1 / 2, 1 / 2], [1 / 2, 1 / 2], null],
    sparesRetries: [true],
    extraClients: [0, 0, 3],
    keys: [null],
    collisions: [0],
    asksAnyNode: [false],
    requests: ['mostly reads', null],
  },
} as const satisfies Record<string, HabitTable<LoadHabits>>;

/** A request may take several round trips, and a client that gives up sooner would never be served. */
const PATIENCE_MIN_ROUND_TRIPS = { usual: 8, onSlowNetwork: 4 };

export function drawLoad(frame: ProfiledFrame, table: HabitTable<LoadHabits>): Load {
  const { scenario, random, timeout, roundTrip, seen } = frame;
  const clients = scenario.clients!;
  const habits = drawHabits(random, table);
  const { think, extraClients, keys, collisions, requests } = habits;
  const drawTime = ([min, max]: Timeouts, least: number): number =>
    random.logUniform(Math.max(least, min * timeout), Math.max(least, max * timeout));
  const { usual, onSlowNetwork } = PATIENCE_MIN_ROUND_TRIPS;
  const patienceMin = Math.max(usual * seen.roundTrip, onSlowNetwork * roundTrip);
  const patience = clients.retry === true && habits.sparesRetries ? null : habits.patience;
  const weights = { ...drawWeights(frame, requests) };
  return {
    ...(think && { think: { exponential: { mean: drawTime(think, seen.roundTrip) } } }),
    ...(patience && { timeout: Math.min(drawTime(patience, patienceMin), clients.timeout ?? DEFAULT_TIMEOUT) }),
    ...(extraClients > 0 && { extraClients }),
    ...(keys !== null && { keys }),
    ...(collisions > 0 && hasChoices(clients) && { collisions }),
    ...(habits.asksAnyNode && (clients.target ?? 'leader') === 'leader' && { target: 'random' as const }),
    ...(Object.keys(weights).length > 0 && { weights }),
  };
}

function drawWeights({ random, scenario }: ProfiledFrame, requests: LoadHabits['requests']): Load['weights'] {
  switch (requests) {
    case 'mostly reads':
      return { ...mostlyReads(scenario), ...drawRareWeights(random, scenario) };
    case 'random mix':
      return drawRequestMix(random, scenario);
    case 'relating mix':
      return drawRelatingMix(random, scenario);
    case 'as written':
      return undefined;
    case null:
      return drawRareWeights(random, scenario);
  }
}

function hasChoices({ operations }: ClientsConfig): boolean {
  return requestsOf(operations).some(({ args }) => variablesOf(args).includes(ONE_OF));
}
