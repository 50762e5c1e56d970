import { ProtocolFault } from '../../base/errors.js';
import { getOrInsert } from '../../base/maps.js';
import type { Kernel } from '../kernel/kernel.js';
import type { EventId } from '../kernel/numbers.js';
import type { RequestOutcome } from '../protocol/ports.js';
import { requestProblem } from '../sessions/request-problem.js';
import {
  defaultChoiceOf,
  drawnValue,
  repeatingSource,
  UNIQUE_LABEL,
  type DrawSource,
} from '../sessions/session-draw.js';
import {
  SessionRunner,
  withOutcome,
  type SessionPrinter,
  type SessionTrail,
  type SessionTurn,
} from '../sessions/session-runner.js';
import type { ClientSession, SessionChoices } from '../sessions/session.js';
import type { Micros } from '../time.js';
import type { ClientPhase } from './client-phase.js';
import type { PlannedRequest, RequestGenerator, RequestSource, WantedKey } from './workload.js';
import { isHistoryKept } from '../config.js';

/** One client's progress in its session. */
interface Progress {
  readonly runner: SessionRunner;
  /** The steps up to the latest request that has been sent. */
  trail: SessionTrail | null;
  /** The time at which that request has ended. Sleeps count from it. */
  endedAt: Micros;
  /** The next request, if it has been computed; null if there will be none. */
  turn: SessionTurn | null | undefined;
  /** The event with which the latest request has ended, or 0. */
  completion: EventId;
  /** True once the session has run on from that event. It may do so again, but its output is shown once. */
  hasContinued: boolean;
  /** The output since the session has slept or first started. It is shown with the next request. */
  laterOutput: string;
  hasFailed: boolean;
}

/** Gets the clients' requests from a session, with random choices or with those of a script. */
export class ClientSessions implements RequestSource {
  private readonly progress = new Map<string, Progress>();
  /** The unique values that entries of the script have used. An entry may have been copied. */
  private readonly usedUniques = new Set<number>();
  /** The time of each client's last entry in the script. */
  private readonly lastEntries = new Map<string, Micros>();
  /** False in a long run that is only measured. A session that never returns would otherwise fill the memory. */
  private readonly mayRunAgain: boolean;

  constructor(
    private readonly kernel: Kernel,
    private readonly session: ClientSession,
    private readonly values: RequestGenerator,
  ) {
    const { live = false, script = [], interventions = [] } = kernel.config;
    const hasEntries = script.some(({ session: choices }) => choices !== undefined) || interventions.length > 0;
    this.mayRunAgain = isHistoryKept(kernel.config) || live || hasEntries;
    for (const { session: choices } of script)
      for (const value of choices?.[UNIQUE_LABEL] ?? []) values.reserveUnique(value);
    for (const { client, at } of script) this.lastEntries.set(client, Math.max(at, this.lastEntries.get(client) ?? 0));
  }

  next(client: string, phase: ClientPhase, wantedKey?: WantedKey): PlannedRequest | null {
    const turn = this.randomTurn(client, phase, wantedKey);
    return turn && plannedRequest(turn);
  }

  /** A sleep replaces the think time. */
  pause(): undefined {
    return undefined;
  }

  wakeTime(client: string, phase: ClientPhase, wantedKey?: WantedKey): Micros | undefined {
    const sleep = this.randomTurn(client, phase, wantedKey)?.sleep;
    return sleep === undefined ? undefined : this.progressOf(client).endedAt + sleep;
  }

  /**
   * Returns the client's next request with the choices of a script's entry, and the time before which it sleeps. The
   * session stays where it is until the request begins.
   *
   * @returns null if the session would send another request than the entry names, as after an edit
   */
  scripted(
    client: string,
    request: string,
    choices: SessionChoices,
  ): { readonly operation: PlannedRequest; readonly wakeTime: Micros } | null {
    const { runner, trail, endedAt } = this.progressOf(client);
    const isOpen = trail !== null && trail.outcome === undefined;
    const taken = new Set<number>();
    const unique = (recorded: number | undefined): number => {
      if (recorded === undefined || this.usedUniques.has(recorded) || taken.has(recorded)) return this.values.unique();
      taken.add(recorded);
      this.values.reserveUnique(recorded);
      return recorded;
    };
    const turn = isOpen
      ? null
      : this.guarded(client, (print) => runner.turn(trail, repeatingSource(choices, unique), print));
    if (turn?.request !== request) return null;
    return { operation: { ...plannedRequest(turn), isScripted: true }, wakeTime: endedAt + (turn.sleep ?? 0) };
  }

  began(client: string, { turn, isScripted }: PlannedRequest): void {
    const trail = this.mayRunAgain ? turn!.trail : { ...turn!.trail, previous: null };
    Object.assign(this.progressOf(client), { trail, turn: undefined });
    if (isScripted === true) for (const value of turn!.choices[UNIQUE_LABEL] ?? []) this.usedUniques.add(value);
  }

  /** Shows the output that has waited for the client's next event. */
  showOutput(client: string, event: EventId): void {
    const { laterOutput } = this.progressOf(client);
    if (laterOutput !== '') this.kernel.trace?.addOutput(event, laterOutput);
  }

  ended(client: string, outcome: RequestOutcome, event: EventId): void {
    const progress = this.progressOf(client);
    // As in the history, a reply without a value is null.
    const value = outcome.outcome === 'ok' && { value: outcome.value ?? null };
    progress.trail = withOutcome(progress.trail!, { ...outcome, ...value });
    progress.endedAt = this.kernel.now;
    progress.completion = event;
    progress.hasContinued = false;
  }

  /**
   * Called when a request of the script has ended, and no other is waiting. If it was the client's last, nothing else
   * would resume the session, whose assertion about that reply may be the failure of a repro.
   */
  conclude(client: string): void {
    if (this.kernel.now < (this.lastEntries.get(client) ?? 0)) return;
    const { runner, trail } = this.progressOf(client);
    let unique = Number.MAX_SAFE_INTEGER;
    // These choices are neither drawn nor recorded, because no request follows from them.
    const defaults = repeatingSource({}, () => unique--);
    this.guarded(client, (print) => runner.conclude(trail!, defaults, print));
  }

  /** Returns the steps up to the latest request that the client's session has sent. */
  trailOf(client: string): SessionTrail | null {
    return this.progress.get(client)?.trail ?? null;
  }

  private randomTurn(client: string, { keys }: ClientPhase, wantedKey?: WantedKey): SessionTurn | null {
    const progress = this.progressOf(client);
    const { runner, trail, turn } = progress;
    if (turn !== undefined) return turn;
    if (trail !== null && trail.outcome === undefined) return null;
    const { choices } = this.kernel;
    const source: DrawSource = {
      random: (draw) =>
        drawnValue(draw, choices.draw(choices.sharedStream(`session.${draw.label}`, client, defaultChoiceOf(draw)))),
      key: () => this.values.drawKey(client, keys, wantedKey?.()),
      unique: () => this.values.unique(),
    };
    return (progress.turn = this.guarded(client, (print) => runner.turn(trail, source, print)));
  }

  /** Runs a client's session, and traces its output. If the session throws, that is a violation, and the result is null. */
  private guarded<T>(client: string, run: (print: SessionPrinter | undefined) => T): T | null {
    const progress = this.progressOf(client);
    if (progress.hasFailed) return null;
    const { trace, recorder, nodes, clientNames } = this.kernel;
    const { completion, hasContinued } = progress;
    const print: SessionPrinter = (text, hasSlept) => {
      if (hasSlept || completion === 0) progress.laterOutput += text;
      else if (!hasContinued) trace!.addOutput(completion, text);
    };
    progress.hasContinued = true;
    progress.laterOutput = '';
    try {
      return run(trace === null ? undefined : print);
    } catch (error) {
      if (!(error instanceof ProtocolFault)) throw error;
      progress.hasFailed = true;
      this.showOutput(client, recorder.recordThrown(error, nodes.count + clientNames.indexOf(client), completion));
      return null;
    }
  }

  private progressOf(client: string): Progress {
    return getOrInsert(this.progress, client, () => {
      const { config } = this.kernel;
      const runner = new SessionRunner(
        {
          session: this.session,
          client,
          nodes: Object.freeze(this.values.nodesOf(client)),
          keyName: (index) => this.values.keyOf(client, index),
          problemOf: (request) => requestProblem(config, request),
        },
        config.until,
      );
      return {
        runner,
        trail: null,
        endedAt: config.clients?.start ?? 0,
        turn: undefined,
        completion: 0,
        hasContinued: false,
        laterOutput: '',
        hasFailed: false,
      };
    });
  }
}

function plannedRequest(turn: SessionTurn): PlannedRequest {
  const { request, args, target } = turn;
  return { request, args, keep: undefined, round: undefined, target, turn };
}
