import { getOrInsert } from '../../base/maps.js';
import type { Kernel } from '../kernel/kernel.js';
import type { RequestOutcome } from '../protocol/ports.js';
import { requestProblem } from '../sessions/request-problem.js';
import { defaultChoiceOf, drawnValue, repeatingSource, UNIQUE_LABEL } from '../sessions/session-draw.js';
import { SessionRunner, withOutcome, type SessionTrail, type SessionTurn } from '../sessions/session-runner.js';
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
}

/** Gets the clients' requests from a session, with random choices or with those of a script. */
export class ClientSessions implements RequestSource {
  private readonly progress = new Map<string, Progress>();
  /** The unique values that entries of the script have used. An entry may have been copied. */
  private readonly usedUniques = new Set<number>();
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
    const turn = isOpen ? null : runner.turn(trail, repeatingSource(choices, unique));
    if (turn?.request !== request) return null;
    return { operation: { ...plannedRequest(turn), isScripted: true }, wakeTime: endedAt + (turn.sleep ?? 0) };
  }

  began(client: string, { turn, isScripted }: PlannedRequest): void {
    const trail = this.mayRunAgain ? turn!.trail : { ...turn!.trail, previous: null };
    Object.assign(this.progressOf(client), { trail, turn: undefined });
    if (isScripted === true) for (const value of turn!.choices[UNIQUE_LABEL] ?? []) this.usedUniques.add(value);
  }

  ended(client: string, outcome: RequestOutcome): void {
    const progress = this.progressOf(client);
    // As in the history, a reply without a value is null.
    const value = outcome.outcome === 'ok' && { value: outcome.value ?? null };
    progress.trail = withOutcome(progress.trail!, { ...outcome, ...value });
    progress.endedAt = this.kernel.now;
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
    return (progress.turn = runner.turn(trail, {
      random: (draw) =>
        drawnValue(draw, choices.draw(choices.sharedStream(`session.${draw.label}`, client, defaultChoiceOf(draw)))),
      key: () => this.values.drawKey(client, keys, wantedKey?.()),
      unique: () => this.values.unique(),
    }));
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
      return { runner, trail: null, endedAt: config.clients?.start ?? 0, turn: undefined };
    });
  }
}

function plannedRequest(turn: SessionTurn): PlannedRequest {
  const { request, args, target } = turn;
  return { request, args, keep: undefined, round: undefined, target, turn };
}
