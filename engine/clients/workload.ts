import { toInteger, type Choices } from '../random/choices.js';
import type { Sampler } from '../random/distribution.js';
import type { ClientsConfig, ScriptedOperation } from '../config.js';
import { UsageError } from '../errors.js';
import type { NodeTable } from '../nodes/nodes.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import type { Plain } from '../protocol/shape.js';
import { kindsOf, type ArgumentKinds } from '../protocol/request-kinds.js';
import { KeptResults } from './kept-results.js';
import { PopularKeys } from './popular-keys.js';
import { courseOf, isPlain, Rounds, type Course, type Round } from './rounds.js';
import { filledIn, mentions } from './template.js';

/** A request that a client is going to make. */
export interface Operation {
  readonly request: string;
  /** Results that the client keeps stand in it by name, until it is asked. */
  readonly args: Plain;
  readonly keep: string | undefined;
  /** If it is one of several that follow one another. */
  readonly round: Round | undefined;
}

const FIRST_KEYS = ['x', 'y', 'z'];

/** The variables that `fill` replaces, each with the type of its value; null where the type depends on what the client has read. */
export const ARGUMENT_VARIABLES = {
  $key: 'string',
  $unique: 'number',
  $seen: null,
  $context: null,
  $node: 'string',
} as const;

/** The usual arguments of the key-value requests. */
const USUAL_ARGS: Readonly<Record<string, Plain>> = {
  read: { key: '$key' },
  write: { key: '$key', value: '$unique' },
  cas: { key: '$key', from: '$seen', to: '$unique' },
  append: { key: '$key', value: '$unique' },
};

/** The same for any other request, by the names of its arguments. */
const USUAL_BY_NAME = { key: '$key', value: '$unique', context: '$context' };

/** The arguments of a request that is given none; of those that it takes, where its protocol says so. */
export function usualArguments(request: string, kinds: ArgumentKinds | undefined): Plain {
  const usual = Object.hasOwn(USUAL_ARGS, request) ? USUAL_ARGS[request] : undefined;
  if (kinds === undefined) return usual ?? {};
  const taken = Object.keys(kinds).map((name) => name.replace('?', ''));
  return Object.fromEntries(Object.entries(usual ?? USUAL_BY_NAME).filter(([name]) => taken.includes(name)));
}

/** Draws what clients ask next. Every value written is unique in the run, so that a history tells which write each read returned. */
export class Workload {
  private readonly courses: readonly Course[];
  private readonly rounds = new Rounds();
  private readonly kept: KeptResults;
  /** By client and key; null where no request can ask for it, as it grows with both. */
  private readonly seen: Map<string, Plain> | null;
  private readonly contexts = new Map<string, Plain>();
  /** Where some keys are asked for more than others. */
  private readonly popular: PopularKeys | null;
  private uniques = 0;

  constructor(
    private readonly config: Pick<ClientsConfig, 'operations' | 'keys' | 'skew'>,
    private readonly nodes: Pick<NodeTable, 'ids' | 'groups'>,
    private readonly choices: Choices,
    private readonly protocol: AnyProtocol,
    script: readonly ScriptedOperation[],
    /** May requests come that nothing here names? */
    isOpen: boolean,
  ) {
    this.courses = config.operations.map((spec) =>
      courseOf(spec, (request) => usualArguments(request, kindsOf(protocol, request))),
    );
    const { keys = 1, skew = 0 } = config;
    this.popular = skew === 0 ? null : new PopularKeys(keys, skew);
    const keeping = [...this.courses.flatMap(({ requests }) => requests), ...script];
    const templates = [
      ...this.courses.flatMap(({ requests }) => requests.map(({ args }) => args)),
      ...script.map((operation) => this.templateOf(operation)),
    ];
    this.seen = isOpen || templates.some((template) => mentions(template, '$seen')) ? new Map() : null;
    this.kept = new KeptResults(new Set(keeping.flatMap(({ keep }) => keep ?? [])));
  }

  /** The next operation of a client; null if it has completed each of them as often as it may. */
  next(client: string): Operation | null {
    const begun = this.rounds.of(client);
    if (begun !== undefined) return this.request(begun.course, begun.at, client, begun.key, begun);
    const left = this.rounds.left(client, this.courses);
    if (left.length === 0) return null;
    const course = this.choose(left, client);
    const key = this.keyOf(client, this.whichKey(this.draw('workload.key', client)));
    return this.request(course, 0, client, key, isPlain(course) ? undefined : this.rounds.begin(client, course, key));
  }

  private whichKey(u: number): number {
    return this.popular?.at(u) ?? toInteger(u, 0, (this.config.keys ?? 1) - 1);
  }

  /** The pause before a client's next operation, where it has one of its own. */
  pause(client: string): Sampler | undefined {
    const round = this.rounds.of(client);
    return round?.course.requests[round.at]!.pause;
  }

  /** An operation of the script. */
  scripted(operation: ScriptedOperation, client: string): Operation {
    const { request, keep } = operation;
    const args = this.fill(this.templateOf(operation), client, this.keyOf(client, 0));
    return { request, args, keep, round: undefined };
  }

  private templateOf({ request, args }: Pick<ScriptedOperation, 'request' | 'args'>): Plain {
    // A protocol that does not state its arguments may have requests without any.
    const kinds = kindsOf(this.protocol, request);
    return args ?? (kinds === undefined ? {} : usualArguments(request, kinds));
  }

  /** The arguments of an operation that is asked now, with the results that its client has kept. */
  argumentsOf({ args, keep }: Operation, client: string): Plain {
    const filled = this.kept.fillIn(args, client);
    if (keep !== undefined) this.kept.forget(client, keep);
    return filled;
  }

  /** An operation has ended. @param result of one that is `ok` */
  ended({ keep, round }: Operation, client: string, type: 'ok' | 'fail' | 'info', result: Plain): void {
    const outcome = result === false ? 'fail' : type;
    if (keep !== undefined && outcome === 'ok') this.kept.keep(client, keep, result);
    if (round !== undefined) this.rounds.goOn(client, round, outcome);
  }

  private choose(courses: readonly Course[], client: string): Course {
    const totalWeight = courses.reduce((sum, { weight }) => sum + weight, 0);
    let at = this.draw('workload.operation', client) * totalWeight;
    for (const course of courses) {
      at -= course.weight;
      if (at < 0) return course;
    }
    return courses[courses.length - 1]!;
  }

  private request(course: Course, at: number, client: string, key: string, round: Round | undefined): Operation {
    const { request, args, keep } = course.requests[at]!;
    return { request, args: this.fill(args, client, key), keep, round };
  }

  /** Arguments with their `$` parts filled in, but for results that are kept. */
  private fill(template: Plain, client: string, key: string): Plain {
    return filledIn(template, (variable) => this.variable(variable, client, key));
  }

  /** A client has seen a value of a key, which its next `$seen` stands for. */
  sees(client: string, key: Plain, value: Plain): void {
    this.seen?.set(`${client} ${String(key)}`, value);
  }

  /** A store has given a client a context for its next update of a key, which its next `$context` stands for. */
  told(client: string, key: Plain, context: Plain): void {
    this.contexts.set(`${client} ${String(key)}`, context);
  }

  private variable(name: string, client: string, key: string): Plain {
    switch (name) {
      case '$key':
        return key;
      case '$unique':
        return ++this.uniques;
      case '$seen':
        return this.seen?.get(`${client} ${key}`) ?? null;
      case '$context':
        return this.contexts.get(`${client} ${key}`) ?? null;
      case '$node':
        return this.anyNode(client);
      default:
        if (this.kept.has(name)) return name;
        throw new UsageError(
          'unknown-variable',
          `an operation's arguments hold ${JSON.stringify(name)}`,
          `known: ${Object.keys(ARGUMENT_VARIABLES).join(', ')}`,
        );
    }
  }

  /** What another group of nodes holds under the same key is another object. */
  private keyOf(client: string, index: number): string {
    const { ids, groups } = this.nodes;
    const name = keyName(index);
    return groups.count === 1 ? name : `${name}@${ids[groups.range(this.groupOf(client))[0]]!}`;
  }

  private anyNode(client: string): string {
    const { ids, groups } = this.nodes;
    const [from, to] = groups.range(this.groupOf(client));
    return ids[toInteger(this.draw('workload.node', client), from, to - 1)]!;
  }

  private groupOf(client: string): number {
    return this.nodes.groups.ofClient(Number(client.slice(1)) - 1);
  }

  private draw(label: string, client: string): number {
    return this.choices.draw(this.choices.sharedStream(label, client, 0));
  }
}

export function keyName(index: number): string {
  return FIRST_KEYS[index] ?? `k${index + 1}`;
}
