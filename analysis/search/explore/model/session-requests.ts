import { ProtocolFault } from '../../../../base/errors.js';
import { getOrInsert } from '../../../../base/maps.js';
import { keyName } from '../../../../engine/clients/workload.js';
import { sessionOf } from '../../../../engine/config.js';
import { requestProblem } from '../../../../engine/sessions/request-problem.js';
import { repeatingSource, type DrawSource, type RandomDraw } from '../../../../engine/sessions/session-draw.js';
import { SESSION_CODE } from '../../../../engine/sessions/session-instance.js';
import { SessionRunner, type SessionTrail, type SessionTurn } from '../../../../engine/sessions/session-runner.js';
import { ChoiceTree, TooManyDraws } from './choice-tree.js';
import { encode } from './encoding.js';
import { violationOf, type ModelViolation } from './monitors/violation.js';
import type { RequestTemplate } from './request-templates.js';
import { notExplorable, type Setup } from './setup.js';

/** Lists the requests that a client's session can make next, by running it with each of its random choices. */
export class SessionRequests {
  readonly tree: ChoiceTree;
  /** True once a session has slept. Its request can come at any time, as one that follows a think time can. */
  hasSlept = false;
  private readonly runners = new Map<string, SessionRunner>();
  private readonly known = new Map<string, readonly SessionTurn[]>();
  private readonly failures = new Map<string, ModelViolation | null>();

  /** @param keys the indices of the keys that the clients use */
  constructor(
    private readonly setup: Setup,
    private readonly keys: readonly number[],
  ) {
    this.tree = new ChoiceTree(setup.bounds.choices);
  }

  /**
   * @param template an entry of the script fixes the choices, and the name of the request
   * @param unique the first value for `client.unique`
   */
  turns(template: RequestTemplate, client: string, trail: SessionTrail | null, unique: number): readonly SessionTurn[] {
    const { name, session: choices } = template;
    return getOrInsert(this.known, encode([name, choices, client, trail, unique]), () => {
      const turns = this.branches(() => {
        let next = unique;
        const newValue = (): number => next++;
        const source = typeof choices === 'object' ? repeatingSource(choices, newValue) : this.sourceWith(newValue);
        return this.runnerOf(client).turn(trail, source);
      });
      const possible = turns.filter((turn) => turn !== null).filter(({ request }) => name === '' || request === name);
      if (possible.some(({ sleep = 0 }) => sleep > 0)) this.noteSleep();
      return possible;
    });
  }

  /** Returns the violation if the session can throw after the outcome with which its trail ends. */
  failureAfter(client: string, trail: SessionTrail, unique: number): ModelViolation | null {
    return getOrInsert(this.failures, encode([client, trail, unique]), () => {
      const found = this.branches(() => {
        let next = unique;
        try {
          this.runnerOf(client).conclude(
            trail,
            this.sourceWith(() => next++),
          );
          return null;
        } catch (error) {
          if (!(error instanceof ProtocolFault)) throw error;
          return { ...violationOf(error, SESSION_CODE), message: error.message };
        }
      });
      return found.find((violation) => violation !== null) ?? null;
    });
  }

  private branches<T>(run: () => T): T[] {
    try {
      return this.tree.branches(run);
    } catch (error) {
      // No step of the model leads to a failure before the first request.
      if (error instanceof ProtocolFault) throw notExplorable(SESSION_CODE, error.message);
      throw error instanceof TooManyDraws
        ? notExplorable('clients.session', 'it makes too many random choices between two requests')
        : error;
    }
  }

  /** A client may be correct only because it waits, so a counterexample on exact clocks must not ignore that. */
  private noteSleep(): void {
    if (this.setup.tickUs !== null) throw notExplorable('clients.session', 'a sleep is not modelled in ticks');
    this.hasSlept = true;
  }

  private sourceWith(unique: () => number): DrawSource {
    return { random: (draw) => this.valueOf(draw), key: () => this.tree.pick('key', this.keys), unique };
  }

  private valueOf(draw: RandomDraw): number {
    const { tree } = this;
    switch (draw.kind) {
      case 'integer':
        return tree.integer(draw.label, draw.min, draw.max);
      case 'pick':
        return tree.pick(
          draw.label,
          Array.from({ length: draw.max + 1 }, (_, index) => index),
        );
      case 'chance':
        return Number(tree.chance(draw.label, draw.probability));
      case 'unit':
        return tree.unit(draw.label);
    }
  }

  private runnerOf(client: string): SessionRunner {
    const { config, nodes } = this.setup;
    return getOrInsert(this.runners, client, () => {
      const problemOf = requestProblem.bind(null, config);
      const context = { session: sessionOf(config)!, client, nodes: Object.freeze([...nodes.ids]), keyName, problemOf };
      return new SessionRunner(context, config.until);
    });
  }
}
