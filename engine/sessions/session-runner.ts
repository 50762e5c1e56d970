import { append } from '../../base/maps.js';
import type { UsageError } from '../../base/errors.js';
import { plainEquals } from '../content/plain.js';
import type { RequestOutcome } from '../protocol/ports.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { withOutputTo } from '../trace/output-receiver.js';
import { KEY_LABEL, UNIQUE_LABEL, type DrawSource } from './session-draw.js';
import { SessionInstance, type SessionContext, type SessionRequest, PURITY_HINT } from './session-instance.js';
import type { SessionChoices } from './session.js';

/**
 * A session's steps since it has last started, with the latest first. A generator cannot be copied, so this immutable
 * data stands for its state in snapshots and in exploration.
 */
export interface SessionTrail {
  readonly previous: SessionTrail | null;
  readonly drawn: readonly number[];
  readonly yielded: SessionRequest | Micros;
  /** The outcome of the yielded request, once it is known. */
  readonly outcome?: RequestOutcome;
}

/** The steps of a session up to its next request. */
export interface SessionTurn extends SessionRequest {
  /** Ends with this request. */
  readonly trail: SessionTrail;
  /** The total of the sleeps before the request, or undefined if there are none. */
  readonly sleep: Micros | undefined;
  readonly choices: SessionChoices;
}

/** Takes the console output of a session, and whether the session has slept since its latest request. */
export type SessionPrinter = (text: string, hasSlept: boolean) => void;

/** A client that sleeps this many times in a row is taken to be idle for good. */
const SLEEPS_MAX = 100_000;

/** Continues one client's session from any trail. Unless that is the latest, it first runs the session again. */
export class SessionRunner {
  /** The suspended generator, and the `drawn` of its last step. Snapshots must not see this field. */
  #latest: { readonly instance: SessionInstance; readonly drawn: readonly number[] } | undefined;

  /** @param idleAfter the sleep after which a client need not wake up any more */
  constructor(
    private readonly context: SessionContext,
    private readonly idleAfter: Micros,
  ) {}

  /**
   * @param from a trail that ends with an outcome, or null at the start of a run
   * @returns null if the client is idle from now on
   * @throws ProtocolFault if the session throws
   */
  turn(from: SessionTrail | null, source: DrawSource, print?: SessionPrinter): SessionTurn | null {
    return this.advance(from, source, print, true);
  }

  /**
   * Lets the session examine the outcome of its last request. It runs until it returns, or wants to send another.
   *
   * @throws ProtocolFault if the session throws
   */
  conclude(from: SessionTrail, source: DrawSource, print?: SessionPrinter): void {
    this.advance(from, source, print, false);
  }

  private advance(
    from: SessionTrail | null,
    source: DrawSource,
    print: SessionPrinter | undefined,
    startsAgain: boolean,
  ): SessionTurn | null {
    const choices = new Map<string, number[]>();
    let instance = withOutputTo(undefined, () => this.instanceAt(from));
    let trail = from;
    let sleep: Micros | undefined;
    // An exception leaves the generator in the middle of a step.
    this.#latest = undefined;
    let sleeps = 0;
    const receiver = print && ((text: string) => print(text, (sleep ?? 0) > 0));
    while (sleeps < SLEEPS_MAX && (sleep ?? 0) <= this.idleAfter) {
      const drawn: number[] = [];
      const yielded = withOutputTo(receiver, () => instance.resume(trail?.outcome, recording(source, drawn, choices)));
      if (yielded === null && !startsAgain) return null;
      trail = yielded === null ? null : Object.freeze({ previous: trail, drawn, yielded });
      if (yielded === null) instance = new SessionInstance(this.context);
      else if (typeof yielded === 'number') {
        sleep = (sleep ?? 0) + yielded;
        sleeps++;
      } else {
        this.#latest = { instance, drawn };
        return { ...yielded, trail: trail!, sleep, choices: Object.fromEntries(choices) };
      }
    }
    if (sleep === 0)
      throw instance.mistake(`sleeps ${SLEEPS_MAX} times without sending a request or letting time pass`);
    return null;
  }

  private instanceAt(trail: SessionTrail | null): SessionInstance {
    if (trail !== null && this.#latest?.drawn === trail.drawn) return this.#latest.instance;
    const steps: SessionTrail[] = [];
    for (let step = trail; step !== null; step = step.previous) steps.push(step);
    const instance = new SessionInstance(this.context);
    for (const step of steps.toReversed()) repeat(instance, step);
    return instance;
  }
}

/** Returns a trail whose last request has ended. */
export function withOutcome(trail: SessionTrail, outcome: RequestOutcome): SessionTrail {
  return Object.freeze({ ...trail, outcome });
}

function repeat(instance: SessionInstance, { previous, drawn, yielded }: SessionTrail): void {
  const left = [...drawn];
  const next = (): number => {
    if (left.length === 0) throw impure(instance);
    return left.shift()!;
  };
  const again = instance.resume(previous?.outcome, { random: next, key: next, unique: next });
  if (left.length > 0 || !plainEquals(again as Plain, yielded as Plain)) throw impure(instance);
}

function impure(instance: SessionInstance): UsageError {
  return instance.mistake('took another course when it was run again with the same choices and outcomes', PURITY_HINT);
}

/** Returns a source that also adds each value to the list of its step, and to the choices of its turn. */
function recording(source: DrawSource, drawn: number[], choices: Map<string, number[]>): DrawSource {
  const note = (label: string, value: number): number => {
    drawn.push(value);
    append(choices, label, value);
    return value;
  };
  return {
    random: (draw) => note(draw.label, source.random(draw)),
    key: () => note(KEY_LABEL, source.key()),
    unique: () => note(UNIQUE_LABEL, source.unique()),
  };
}
