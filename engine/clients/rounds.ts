import { compileDistribution, type Sampler } from '../random/distribution.js';
import type { NextRequest, OperationSpec } from './clients-config.js';
import type { Plain } from '../protocol/shape.js';
import { requestsOf } from '../operations/requests-of.js';

interface RequestTemplate {
  readonly request: string;
  readonly args: Plain;
  readonly keep: string | undefined;
  readonly target: NextRequest['target'];
  readonly pause: Sampler | undefined;
  readonly ifFailed: NextRequest['ifFailed'];
  readonly ifUnknown: NextRequest['ifUnknown'];
}

/** An operation that clients can issue: its first request, followed by the requests listed in `then`. */
export interface OperationTemplate {
  readonly requests: readonly RequestTemplate[];
  readonly weight: number;
  /** How many times each client performs the operation. */
  readonly times: number;
  /** The clients that may choose the operation, if not all may. */
  readonly by: readonly string[] | undefined;
}

/** A client's progress through the requests of one operation. */
export interface Round {
  readonly course: OperationTemplate;
  /** The value of `$key` in all requests of the operation. */
  readonly key: string;
  /** The index of the open or next request. */
  at: number;
}

/** @param defaultArgs returns the default arguments for a request */
export function compileOperation(operation: OperationSpec, defaultArgs: (request: string) => Plain): OperationTemplate {
  const { weight = 1, times = Infinity, by } = operation;
  const requests = requestsOf([operation]).map(
    ({ request, args, keep, target, think, ifFailed, ifUnknown }: NextRequest) => ({
      request,
      args: args ?? defaultArgs(request),
      keep,
      target,
      pause: think && compileDistribution(think),
      ifFailed,
      ifUnknown,
    }),
  );
  return { requests, weight, times, by };
}

/**
 * True if the operation is a single request with no repeat limit and no failure handling, so that there is no progress
 * to track.
 */
export function isSingleRequest({ requests, times }: OperationTemplate): boolean {
  const { ifFailed, ifUnknown } = requests[0]!;
  return requests.length === 1 && times === Infinity && ifFailed === undefined && ifUnknown === undefined;
}

/** Tracks each client's position in a multi-request operation, and how many times it has completed each operation. */
export class Rounds {
  private readonly underWay = new Map<string, Round>();
  private readonly done = new Map<OperationTemplate, Map<string, number>>();

  /** Returns the multi-request operation that the client is partway through, if any. */
  of(client: string): Round | undefined {
    return this.underWay.get(client);
  }

  begin(client: string, template: OperationTemplate, key: string): Round {
    const round = { course: template, key, at: 0 };
    this.underWay.set(client, round);
    return round;
  }

  /** Returns the operations that the client may still perform, according to their `by` and `times`. */
  left(client: string, templates: readonly OperationTemplate[]): readonly OperationTemplate[] {
    if (this.done.size === 0 && templates.every(({ by }) => by === undefined)) return templates;
    const own = templates.filter(({ by }) => by?.includes(client) ?? true);
    return own.filter((template) => (this.done.get(template)?.get(client) ?? 0) < template.times);
  }

  /**
   * Called when a request completes. Depending on the outcome, the client continues with the next request, repeats this
   * one, or abandons the operation.
   */
  advance(client: string, round: Round, outcome: 'ok' | 'fail' | 'info'): void {
    const { course: template } = round;
    const { ifFailed = 'restart', ifUnknown = 'restart' } = template.requests[round.at]!;
    const next = outcome === 'ok' ? 'continue' : outcome === 'fail' ? ifFailed : ifUnknown;
    if (next === 'repeat') return;
    if (next === 'continue') {
      round.at += 1;
      if (round.at < template.requests.length) return;
      this.count(client, template);
    }
    this.underWay.delete(client);
  }

  private count(client: string, template: OperationTemplate): void {
    let counts = this.done.get(template);
    if (counts === undefined) this.done.set(template, (counts = new Map<string, number>()));
    counts.set(client, (counts.get(client) ?? 0) + 1);
  }
}
