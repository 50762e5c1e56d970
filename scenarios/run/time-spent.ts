import type { HistoryEvent, Micros, TraceEvent } from '../../engine/index.js';

/** One thing that requests spend time with: the mean of all requests, and of the slowest ones. */
export interface TimePart {
  /** `Get on its way`, `Call waits at store`, `served at store`. */
  readonly what: string;
  readonly usual: Micros;
  readonly slowest: Micros;
}

export interface TimeSpent {
  readonly requests: number;
  /** How many of them are the slowest ones: a hundredth, at least one. */
  readonly slowest: number;
  /** The longest first, as the slowest requests have them. */
  readonly parts: readonly TimePart[];
}

const SLOWEST_SHARE = 0.01;
const CLIENT = /^c\d+$/;
const OPERATION: ReadonlySet<TraceEvent['kind']> = new Set(['invoke', 'ok', 'fail', 'info']);

/**
 * Where requests spend their time: each one's is followed backwards from its answer to the moment when its client asked.
 *
 * An event has one cause. While that is a part of the same request, the time between the two went into a message on its way, or a timer. Where
 * the cause belongs to another request, this one has waited since it last did something at that node. Example: the store answers c1 and so has a
 * thread free for c2; c2's call had arrived 30 ms before, and waited until then.
 *
 * @param events a whole trace, from its first event on
 */
export function timeSpent(events: Iterable<TraceEvent>): TimeSpent | null {
  const run = new Lineages();
  const requests: { readonly took: Micros; readonly parts: ReadonlyMap<string, Micros> }[] = [];
  for (const event of events) {
    run.add(event);
    if (event.kind === 'ok') requests.push(run.follow(event.id));
  }
  if (requests.length === 0) return null;
  requests.sort((a, b) => b.took - a.took);
  const slowest = requests.slice(0, Math.max(1, Math.floor(requests.length * SLOWEST_SHARE)));
  const mean = (some: typeof requests, what: string): Micros =>
    some.reduce((sum, { parts }) => sum + (parts.get(what) ?? 0), 0) / some.length;
  const parts = [...new Set(requests.flatMap(({ parts: all }) => [...all.keys()]))]
    .map((what) => ({ what, usual: mean(requests, what), slowest: mean(slowest, what) }))
    .sort((a, b) => b.slowest - a.slowest || b.usual - a.usual);
  return { requests: requests.length, slowest: slowest.length, parts };
}

/** The events of a run, by number, with the request that each is a part of. */
class Lineages {
  private readonly times: Micros[] = [0];
  private readonly causes: number[] = [0];
  private readonly nodes: (string | null)[] = [null];
  /** The event in which a client asked; 0 for none. */
  private readonly requests: number[] = [0];
  private readonly kinds: (TraceEvent['kind'] | null)[] = [null];
  private readonly names: string[] = [''];
  /** The event in which each process has asked last. */
  private readonly asked = new Map<unknown, number>();
  /** By request, its events in order. */
  private readonly events = new Map<number, number[]>();

  add({ id, time, kind, node, cause, body, name = kind }: TraceEvent): void {
    this.times[id] = time;
    this.causes[id] = cause;
    this.nodes[id] = node;
    const process = OPERATION.has(kind) ? (body as unknown as HistoryEvent).process : undefined;
    if (kind === 'invoke') this.asked.set(process, id);
    const request = process === undefined ? this.requests[cause]! : this.asked.get(process)!;
    this.requests[id] = request;
    this.kinds[id] = kind;
    this.names[id] = name;
    if (request === 0) return;
    const same = this.events.get(request);
    if (same === undefined) this.events.set(request, [id]);
    else same.push(id);
  }

  follow(answer: number): { readonly took: Micros; readonly parts: ReadonlyMap<string, Micros> } {
    const { times, causes, requests } = this;
    const request = requests[answer]!;
    const parts = new Map<string, Micros>();
    const spend = (what: string, time: Micros): void => {
      if (time > 0) parts.set(what, (parts.get(what) ?? 0) + time);
    };
    let at = answer;
    while (at !== request) {
      const cause = causes[at]!;
      if (requests[cause] === request) {
        spend(this.partOf(at), times[at]! - times[cause]!);
        at = cause;
        continue;
      }
      at = this.acrossOthers(request, at, spend);
    }
    return { took: times[answer]! - times[request]!, parts };
  }

  /**
   * Goes back over events of other requests, to one of this request from which they led here: the last one that happened at a node where they
   * passed by.
   */
  private acrossOthers(request: number, from: number, spend: (what: string, time: Micros) => void): number {
    const { times, causes } = this;
    const passed: number[] = [];
    let own = request;
    /** Where `own` has waited for the others, and how many of them came after that. */
    let met = from;
    let after = 0;
    let timers = 0;
    for (let other = from; other > own; other = causes[other]!) {
      const last = this.lastAt(request, this.nodes[other]!, other) ?? 0;
      if (last > own) timers = 0;
      // One timer was set for this request: those before it were for others.
      if (last > own || (last === own && timers <= 1)) {
        own = last;
        met = other;
        after = passed.length;
      }
      if (this.kinds[other] === 'timer') timers += 1;
      passed.push(other);
    }
    for (const one of passed.slice(0, after)) spend(this.partOf(one), times[one]! - times[causes[one]!]!);
    spend(this.waiting(own), times[met]! - times[own]!);
    return own;
  }

  private lastAt(request: number, node: string | null, before: number): number | undefined {
    return this.events.get(request)!.findLast((event) => event < before && this.nodes[event] === node);
  }

  /** What the time between an event and its cause went into. */
  private partOf(event: number): string {
    const [kind, node, name] = [this.kinds[event], this.nodes[event], plainName(this.names[event]!)];
    if (kind === 'deliver') return `${name} on its way`;
    if (kind !== 'send') return `${name} at ${node}`;
    // A node sends in the step that asks for it, or when its disk has synced; a client asks again after a while.
    return CLIENT.test(node!) ? 'client asks again' : `disk of ${node}`;
  }

  private waiting(event: number): string {
    const node = this.nodes[event]!;
    return CLIENT.test(node) ? 'client waits' : `${plainName(this.names[event]!)} waits at ${node}`;
  }
}

/** `read` for `request:read`, and `answer` for what a client gets. */
function plainName(name: string): string {
  return name
    .replace(/^request:/, '')
    .replace(/^reply:(ok|fail)$/, 'answer')
    .replace(/^reply:/, '');
}
