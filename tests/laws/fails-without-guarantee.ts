import type { AnyProtocol, Node } from '../../engine/index.js';
import { mapProtocols } from '../../engine/layout/system-protocol.js';
import { runSwarm } from '../analysis/search/run-swarm.js';
import type { Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { drawSwarm } from '../../analysis/search/strategies/draw-swarm.js';

/** A function that returns a variant of a protocol with one of its guarantees broken. */
export type Sabotage = (protocol: AnyProtocol) => AnyProtocol;

/** Violations of these properties mean that the sabotage code itself has a bug. */
const MISTAKES = ['no-exceptions', 'plain-data'];

type Handler = (node: Node<never>, ...rest: never[]) => void;
type Handlers = Readonly<Record<string, Handler>>;

/**
 * Asserts that a storm scenario fails if its protocol lacks the guarantee that the storm is meant to test. The seeds
 * run as in a campaign, each with its own swarm, until one finds a violation. For example, `paxos/stormy` with
 * `dropsMessages('Accept')` violates `Termination`.
 * @param storm a scenario, or its name in the catalogue
 * @returns the name of the first violated property
 * @throws Error if no seed finds a violation. An exception in a sabotaged handler is rethrown, because it proves
 *   nothing about the checks.
 */
export function assertFailsWithoutGuarantee(
  storm: Scenario | string,
  sabotage: Sabotage,
  seeds: readonly string[] = ['1', '2', '3'],
): string {
  const original = typeof storm === 'string' ? (scenarioNamed(storm) as Scenario) : storm;
  const scenario = { ...original, protocol: sabotage(original.protocol) };
  const verdicts: string[] = [];
  for (const seed of seeds) {
    const swarm = drawSwarm(scenario, seed);
    // The storm's own checks must notice the sabotage, so a stuck run is not continued.
    const options = { warnings: false, liveness: false };
    const { verdict, violations } = runSwarm(scenario, seed, swarm, options, 'direct', false);
    const [first] = violations;
    if (first && MISTAKES.includes(first.property)) throw new Error(`${scenario.name}, seed ${seed}: ${first.message}`);
    if (first !== undefined) return first.property;
    verdicts.push(`seed ${seed}: ${verdict}`);
  }
  throw new Error(`${scenario.name} finds no violation in the sabotaged protocol (${verdicts.join(', ')})`);
}

/** Applies a sabotage to one part of a composed system. */
export function inPart(name: string, sabotage: Sabotage): Sabotage {
  return (system) => mapProtocols(system, (protocol, part) => (part?.name === name ? sabotage(protocol) : protocol));
}

/** Returns a sabotage that makes receivers ignore all messages of these types. */
export function dropsMessages(...types: readonly string[]): Sabotage {
  return replacesHandlers({ onMessage: Object.fromEntries(types.map((type) => [type, () => {}])) });
}

/**
 * Replaces the named handlers.
 * @throws Error if the protocol has no handler with one of the names
 */
export function replacesHandlers(handlers: {
  readonly onMessage?: Handlers;
  readonly onTimer?: Handlers;
  readonly onRequest?: Handlers;
  readonly onResult?: Handlers;
}): Sabotage {
  return (protocol) => {
    const replaced = (kind: keyof typeof handlers): never => {
      const unknown = Object.keys(handlers[kind] ?? {}).find((name) => !(name in (protocol[kind] ?? {})));
      if (unknown !== undefined) throw new Error(`${protocol.name} has no handler ${kind}.${unknown}`);
      return { ...protocol[kind], ...handlers[kind] } as never;
    };
    return {
      ...protocol,
      onMessage: replaced('onMessage'),
      onTimer: replaced('onTimer'),
      onRequest: replaced('onRequest'),
      onResult: replaced('onResult'),
    };
  };
}

/** Returns a sabotage in which requests with these names are processed as usual but never get a successful reply. */
export function swallowsReplies(...requests: readonly string[]): Sabotage {
  return altersReplies((request, reply) => (requests.includes(request) ? NO_REPLY : reply));
}

const NO_REPLY = Symbol('no reply');

/** Returns the reply to send in place of a node's own. */
export type AlterReply = (request: string, reply: unknown) => unknown;

/** Returns a sabotage that passes each successful reply through a function. */
export function altersReplies(alter: AlterReply): Sabotage {
  return (protocol) => {
    // Different runs reuse the same request references. Each run overwrites an entry before reading it, so the runs
    // stay independent.
    const names = new Map<string, string>();
    // A signed request names its first attempt, which may never have arrived.
    const operationOf = (ref: string): string => ref.replace(/\.\d+$/, '');
    const naming =
      (handler: Handler): Handler =>
      (node, request: { ref: string; name: string }) => {
        names.set(operationOf(request.ref), request.name);
        handler(node, request as never);
      };
    const onRequest = wrapAll(protocol.onRequest, naming);
    const onAnyRequest = protocol.onAnyRequest && { onAnyRequest: naming(protocol.onAnyRequest as Handler) as never };
    return overridesNode<object>((node) => ({
      reply(ref, result) {
        const altered = alter(names.get(operationOf(ref)) ?? '', result);
        if (altered !== NO_REPLY) node.reply(ref, altered as never);
      },
      relay(ref, outcome) {
        if (outcome.outcome !== 'ok') return node.relay(ref, outcome);
        const value = alter(names.get(operationOf(ref)) ?? '', outcome.value);
        if (value !== NO_REPLY) node.relay(ref, { ...outcome, value: value as never });
      },
    }))({ ...protocol, onRequest, ...onAnyRequest });
  };
}

/**
 * Overrides members of the node that every handler receives, for example `send` to alter or drop outgoing messages.
 *
 * @param overrides called for each step with the real node
 */
export function overridesNode<P>(overrides: (node: Node<P>) => Partial<Node<P>>): Sabotage {
  const wrap =
    (handler: Handler): Handler =>
    (node, ...rest) => {
      const own = overrides(node as unknown as Node<P>);
      const proxy = new Proxy(node, {
        get(target, key) {
          const value: unknown = Reflect.get(key in own ? own : target, key);
          return typeof value === 'function' ? (value.bind(target) as unknown) : value;
        },
      });
      handler(proxy, ...rest);
    };
  return (protocol) => ({
    ...protocol,
    ...(protocol.onStart && { onStart: wrap(protocol.onStart as Handler) as never }),
    ...(protocol.onAnyRequest && { onAnyRequest: wrap(protocol.onAnyRequest as Handler) as never }),
    ...(protocol.onDisk && { onDisk: wrapAll(protocol.onDisk, wrap) }),
    ...(protocol.onConnection && { onConnection: wrapAll(protocol.onConnection, wrap) }),
    ...(protocol.onResult && { onResult: wrapAll(protocol.onResult, wrap) }),
    onMessage: wrapAll(protocol.onMessage, wrap),
    onTimer: wrapAll(protocol.onTimer, wrap),
    onRequest: wrapAll(protocol.onRequest, wrap),
  });
}

function wrapAll<T extends object>(handlers: T, wrap: (handler: Handler) => Handler): T {
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, wrap(handler as Handler)])) as T;
}
