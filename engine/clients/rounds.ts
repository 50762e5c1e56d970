import { compileDistribution, type Sampler } from '../random/distribution.js';
import type { NextRequest, OperationSpec } from '../config.js';
import type { Plain } from '../protocol/shape.js';

interface CourseRequest {
  readonly request: string;
  readonly args: Plain;
  readonly keep: string | undefined;
  readonly pause: Sampler | undefined;
  readonly ifFailed: NextRequest['ifFailed'];
  readonly ifUnknown: NextRequest['ifUnknown'];
}

/** An operation that clients may choose, with all its requests: the first one, and what comes `then`. */
export interface Course {
  readonly requests: readonly CourseRequest[];
  readonly weight: number;
  /** How often each client does it. */
  readonly times: number;
}

/** A client's way through the requests of an operation. */
export interface Round {
  readonly course: Course;
  /** The key that `$key` stands for, in all of its requests. */
  readonly key: string;
  /** Which request comes next, or is open. */
  at: number;
}

/** @param usual the arguments of a request that is given none */
export function courseOf(
  { then = [], weight = 1, times = Infinity, ...first }: OperationSpec,
  usual: (request: string) => Plain,
): Course {
  const requests = [first, ...then].map(({ request, args, keep, think, ifFailed, ifUnknown }: NextRequest) => ({
    request,
    args: args ?? usual(request),
    keep,
    pause: think && compileDistribution(think),
    ifFailed,
    ifUnknown,
  }));
  return { requests, weight, times };
}

/** Is it one request, and nothing to remember of it once it has ended? */
export function isPlain({ requests, times }: Course): boolean {
  const { ifFailed, ifUnknown } = requests[0]!;
  return requests.length === 1 && times === Infinity && ifFailed === undefined && ifUnknown === undefined;
}

/** Where each client is in an operation of several requests, and how often it has done which. */
export class Rounds {
  private readonly underWay = new Map<string, Round>();
  private readonly done = new Map<Course, Map<string, number>>();

  /** The round that a client is in the middle of. */
  of(client: string): Round | undefined {
    return this.underWay.get(client);
  }

  begin(client: string, course: Course, key: string): Round {
    const round = { course, key, at: 0 };
    this.underWay.set(client, round);
    return round;
  }

  /** Those that the client may choose once more. */
  left(client: string, courses: readonly Course[]): readonly Course[] {
    if (this.done.size === 0) return courses;
    return courses.filter((course) => (this.done.get(course)?.get(client) ?? 0) < course.times);
  }

  /** A request of the round has ended: the client goes on with the next one, asks it again, or leaves the rest out. */
  goOn(client: string, round: Round, outcome: 'ok' | 'fail' | 'info'): void {
    const { course } = round;
    const { ifFailed = 'restart', ifUnknown = 'restart' } = course.requests[round.at]!;
    const next = outcome === 'ok' ? 'continue' : outcome === 'fail' ? ifFailed : ifUnknown;
    if (next === 'repeat') return;
    if (next === 'continue') {
      round.at += 1;
      if (round.at < course.requests.length) return;
      this.count(client, course);
    }
    this.underWay.delete(client);
  }

  private count(client: string, course: Course): void {
    let counts = this.done.get(course);
    if (counts === undefined) this.done.set(course, (counts = new Map<string, number>()));
    counts.set(client, (counts.get(client) ?? 0) + 1);
  }
}
