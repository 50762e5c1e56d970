import { toInteger, type Choices } from '../random/choices.js';
import type { Sampler } from '../random/distribution.js';
import type { ClientsConfig, ScriptedOperation, RequestSpec } from './clients-config.js';
import { UsageError } from '../../base/errors.js';
import type { NodeTable } from '../nodes/nodes.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import type { Plain, NodeId } from '../protocol/shape.js';
import { kindsOf, type ArgumentKinds } from '../protocol/request-kinds.js';
import type { ClientPhase } from './client-phase.js';
import { KeptResults } from './kept-results.js';
import { keyOf } from '../operations/operation-value.js';
import { ZipfKeys } from './popular-keys.js';
import { RecentChoices } from './recent-choices.js';
import { compileOperation, isSingleRequest, Rounds, type OperationTemplate, type Round } from './rounds.js';
import { filledIn, mentions, ONE_OF, variablesOf, withChoices } from '../operations/template.js';
import type { SessionTurn } from '../sessions/session-runner.js';
import type { Micros } from '../time.js';

/** A request that a client is about to issue. */
export interface PlannedRequest {
  readonly request: string;
  /** The arguments. References to saved results are not resolved until the request is issued. */
  readonly args: Plain;
  readonly keep: string | undefined;
  /** Set if the request is part of a multi-request operation. */
  readonly round: Round | undefined;
  /** The nodes that the workload allows for the request, as in `RequestSpec.target`. */
  readonly target?: RequestSpec['target'];
  /** Set if a session has made the request. Its arguments are then final, whatever strings they contain. */
  readonly turn?: SessionTurn;
  /** Set if an entry of the script has given that session its choices. */
  readonly isScripted?: true;
  /** Set for a final read, which is not part of the workload. */
  readonly isFinal?: true;
}

/** Returns a key that replaces the random one, if it is one of the client's keys. */
export type WantedKey = () => string | undefined;

/** Decides which request each client sends next. It is either the workload's `operations` or its session. */
export interface RequestSource {
  /** Returns the client's next request, or null if it has none. */
  next(client: string, phase: ClientPhase, wantedKey?: WantedKey): PlannedRequest | null;
  /** Returns the think time before that request, if it is not the usual one. */
  pause(client: string): Sampler | undefined;
  /** Returns the time until which the client sleeps before that request, in place of thinking. */
  wakeTime?(client: string, phase: ClientPhase, wantedKey?: WantedKey): Micros | undefined;
}

const FIRST_KEYS = ['x', 'y', 'z'];

/**
 * The variables that can appear in request arguments, each mapped to the type of its value. The type is null if it
 * depends on what the client has read.
 */
export const ARGUMENT_VARIABLES = {
  $key: 'string',
  $unique: 'number',
  $seen: null,
  $context: null,
  $node: 'string',
  $client: 'string',
} as const;

/** The default arguments of the key-value requests. */
const DEFAULT_ARGS: Readonly<Record<string, Plain>> = {
  read: { key: '$key' },
  write: { key: '$key', value: '$unique' },
  cas: { key: '$key', from: '$seen', to: '$unique' },
  append: { key: '$key', value: '$unique' },
};

/** Default argument values, by argument name, for requests that are not listed in `DEFAULT_ARGS`. */
const DEFAULT_ARGS_BY_NAME = { key: '$key', value: '$unique', context: '$context' };

/**
 * Returns the default arguments of a request. If the protocol declares the request's arguments, the result includes
 * only the declared ones.
 */
export function usualArguments(request: string, kinds: ArgumentKinds | undefined): Plain {
  const usual = Object.hasOwn(DEFAULT_ARGS, request) ? DEFAULT_ARGS[request] : undefined;
  if (kinds === undefined) return usual ?? {};
  const taken = Object.keys(kinds).map((name) => name.replace('?', ''));
  return Object.fromEntries(Object.entries(usual ?? DEFAULT_ARGS_BY_NAME).filter(([name]) => taken.includes(name)));
}

/**
 * Generates client operations. Every written value is unique within the run, so the history shows which write each read
 * returned.
 */
export class RequestGenerator implements RequestSource {
  private readonly courses: readonly OperationTemplate[];
  private readonly rounds = new Rounds();
  private readonly recent = new RecentChoices();
  private readonly kept: KeptResults;
  /**
   * The last value that each client saw for each key. The map can grow large, so it is null unless a request uses
   * `$seen`.
   */
  private readonly seen: Map<string, Plain> | null;
  /** False if no request has a `$oneOf`, so that none needs to be searched for one. */
  private readonly hasChoices: boolean;
  private readonly contexts = new Map<string, Plain>();
  /** The Zipf distribution of keys, or null if all keys are equally likely. */
  private readonly popular: ZipfKeys | null;

  constructor(
    config: Pick<ClientsConfig, 'operations' | 'keys' | 'skew' | 'warmUp'>,
    private readonly nodes: Pick<NodeTable, 'ids' | 'groups'>,
    private readonly choices: Choices,
    private readonly protocol: AnyProtocol,
    script: readonly ScriptedOperation[],
    /** True if interventions may add requests that are in neither the workload nor the script. */
    isOpen: boolean,
    /** Returns the value of a variable that a run of programs defines, or undefined. */
    private readonly programVariable: (name: string, client: string) => Plain,
    /** True if `$seen` does not depend on a key. */
    private readonly isKeyless: boolean,
    /** The number that precedes the next value of `$unique`. */
    private uniques: number,
  ) {
    this.courses = config.operations.map((spec) =>
      compileOperation(spec, (request) => usualArguments(request, kindsOf(protocol, request))),
    );
    const { keys = 1, skew = 0 } = config;
    this.popular = skew === 0 ? null : new ZipfKeys(keys, skew);
    const allRequests = [...this.courses.flatMap(({ requests }) => requests), ...script];
    const templates = [
      ...this.courses.flatMap(({ requests }) => requests.map(({ args }) => args)),
      ...script.map((operation) => this.templateOf(operation)),
    ];
    this.seen = isOpen || templates.some((template) => mentions(template, '$seen')) ? new Map() : null;
    const warmUp = (config.warmUp?.operations ?? []).map(({ args }) => args);
    this.hasChoices = isOpen || variablesOf([templates, warmUp]).includes(ONE_OF);
    this.kept = new KeptResults(new Set(allRequests.flatMap(({ keep }) => keep ?? [])));
  }

  /** A client may have no operation left, because of `times` or `by`. */
  next(client: string, { keys, weights, collisions }: ClientPhase, wantedKey?: WantedKey): PlannedRequest | null {
    const wanted = wantedKey?.();
    const current = this.rounds.of(client);
    if (current !== undefined)
      return this.request(current.course, current.at, client, current.key, current, collisions);
    const left = this.rounds.left(client, this.courses);
    if (left.length === 0) return null;
    const course = this.choose(left, client, weights);
    const key = this.keyOf(client, this.drawKey(client, keys, wanted));
    return this.request(
      course,
      0,
      client,
      key,
      isSingleRequest(course) ? undefined : this.rounds.begin(client, course, key),
      collisions,
    );
  }

  /** Returns the index of a random key, or that of `wantedKey` if it is one of this client's keys. */
  drawKey(client: string, keys: number, wantedKey: string | undefined): number {
    const drawn = this.whichKey(this.draw('workload.key', client), keys);
    if (wantedKey === undefined) return drawn;
    const numbered = Number.parseInt(wantedKey.slice(1), 10) - 1;
    const isWanted = (index: number): boolean => index < keys && this.keyOf(client, index) === wantedKey;
    return [...FIRST_KEYS.keys(), numbered].find(isWanted) ?? drawn;
  }

  /** Returns the next value of `$unique`. */
  unique(): number {
    return ++this.uniques;
  }

  /** Keeps `unique` from returning a value. */
  reserveUnique(value: number): void {
    this.uniques = Math.max(this.uniques, value);
  }

  /** Returns the nodes of a client's group. */
  nodesOf(client: string): NodeId[] {
    const { ids, groups } = this.nodes;
    return ids.slice(...groups.range(this.groupOf(client)));
  }

  private whichKey(u: number, keys: number): number {
    return this.popular === null ? toInteger(u, 0, keys - 1) : this.popular.at(u) % keys;
  }

  pause(client: string): Sampler | undefined {
    const round = this.rounds.of(client);
    return round?.course.requests[round.at]!.pause;
  }

  /** Converts a script entry to an operation. */
  scripted(operation: ScriptedOperation, client: string): PlannedRequest {
    const { request, keep } = operation;
    const args = this.fill(this.templateOf(operation), client, this.keyOf(client, 0));
    return { request, args, keep, round: undefined };
  }

  /** Returns a request for the key with this index. */
  forKey({ request, args }: Pick<ScriptedOperation, 'request' | 'args'>, client: string, key: number): PlannedRequest {
    const template = args ?? usualArguments(request, kindsOf(this.protocol, request));
    return { request, args: this.fill(template, client, this.keyOf(client, key)), keep: undefined, round: undefined };
  }

  private templateOf({ request, args }: Pick<ScriptedOperation, 'request' | 'args'>): Plain {
    // If the protocol does not declare this request's arguments, the request might not take any, so add no defaults.
    const kinds = kindsOf(this.protocol, request);
    return args ?? (kinds === undefined ? {} : usualArguments(request, kinds));
  }

  /** Returns the arguments of an operation that is being issued, with the client's saved results filled in. */
  argumentsOf({ args, keep, turn }: PlannedRequest, client: string): Plain {
    if (turn !== undefined) return args;
    const filled = this.kept.fillIn(args, client);
    if (keep !== undefined) this.kept.forget(client, keep);
    return filled;
  }

  /**
   * Called when an operation completes.
   * @param result used only if the outcome is `ok`
   */
  ended({ keep, round }: PlannedRequest, client: string, type: 'ok' | 'fail' | 'info', result: Plain): void {
    const outcome = result === false ? 'fail' : type;
    if (keep !== undefined && outcome === 'ok') this.kept.keep(client, keep, result);
    if (round !== undefined) this.rounds.advance(client, round, outcome);
  }

  private choose(
    candidates: readonly OperationTemplate[],
    client: string,
    weights: ClientPhase['weights'],
  ): OperationTemplate {
    const weightOf = ({ requests, weight }: OperationTemplate): number => weights?.get(requests[0]!.request) ?? weight;
    const totalWeight = candidates.reduce((sum, course) => sum + weightOf(course), 0);
    let at = this.draw('workload.operation', client) * totalWeight;
    for (const course of candidates) {
      at -= weightOf(course);
      if (at < 0) return course;
    }
    return candidates[candidates.length - 1]!;
  }

  private request(
    course: OperationTemplate,
    at: number,
    client: string,
    key: string,
    round: Round | undefined,
    collisions: number,
  ): PlannedRequest {
    const { request, args, keep, target } = course.requests[at]!;
    return { request, args: this.fill(args, client, key, collisions), keep, round, target };
  }

  /** Fills in the `$` variables of a template, except for references to saved results. */
  private fill(written: Plain, client: string, key: string, collisions = 0): Plain {
    const choose = (values: readonly Plain[]): Plain =>
      this.recent.choose(values, this.draw('workload.oneOf', client), collisions);
    const template = this.hasChoices ? withChoices(written, choose) : written;
    // If the arguments name their own key, `$seen` and `$context` refer to that key rather than to the drawn one.
    const named = keyOf(template);
    const own = typeof named === 'number' || (typeof named === 'string' && !named.startsWith('$')) ? `${named}` : key;
    const valueOf = (variable: string): Plain => this.variable(variable, client, variable === '$key' ? key : own);
    return filledIn(template, valueOf);
  }

  /** Records the value that a client saw for a key, for use as `$seen`. */
  setSeen(client: string, key: Plain, value: Plain): void {
    if (this.isKeyless) this.seen?.set(client, value);
    else if (key !== undefined) this.seen?.set(`${client} ${String(key)}`, value);
  }

  /** Records the context that the store returned for a key, for use as `$context`. */
  setContext(client: string, key: Plain, context: Plain): void {
    this.contexts.set(`${client} ${String(key)}`, context);
  }

  private variable(name: string, client: string, key: string): Plain {
    switch (name) {
      case '$key':
        return key;
      case '$unique':
        return this.unique();
      case '$seen':
        return this.seen?.get(this.isKeyless ? client : `${client} ${key}`) ?? null;
      case '$context':
        return this.contexts.get(`${client} ${key}`) ?? null;
      case '$node':
        return this.anyNode(client);
      default: {
        if (this.kept.has(name)) return name;
        if (name === '$client') return client;
        const value = this.programVariable(name, client);
        if (value !== undefined) return value;
        throw new UsageError(
          'unknown-variable',
          `an operation's arguments use the unknown variable ${JSON.stringify(name)}`,
          `known variables: ${Object.keys(ARGUMENT_VARIABLES).join(', ')}`,
        );
      }
    }
  }

  /**
   * Returns a key's name. If there are several groups of nodes, the name includes the group (as in `x@n4`), because
   * each group is an independent system.
   */
  keyOf(client: string, index: number): string {
    const { ids, groups } = this.nodes;
    const name = keyName(index);
    return groups.clientGroups === 1 ? name : `${name}@${ids[groups.range(this.groupOf(client))[0]]!}`;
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
