import { append, getOrInsert } from '../../../base/maps.js';
import type { AnyProtocol, HostServices } from '../../../engine/index.js';
import { partsOf } from '../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { codeWatchOf } from '../../../engine/protocol/protocol-code.js';
import { qualified, type Part } from '../../../engine/protocol/system-layout.js';
import type { Scenario } from '../../../harness/search-entry.js';

/**
 * The marks and handlers that no run reached, and that the campaign therefore did not test. In a composed system, each
 * name starts with its part, as in `db/onMessage.InstallSnapshot`.
 */
export interface Missed {
  /** Marks that the protocol declares but no run reached. */
  readonly marks: readonly string[];
  /** Message, timer, request and result handlers that never ran, such as `onMessage.InstallSnapshot`. */
  readonly handlers: readonly string[];
}

interface PartHandlers {
  readonly nodes: ReadonlySet<string>;
  readonly own: readonly string[];
  readonly forwarded: readonly string[];
}

const handlersByPart = new WeakMap<Part<AnyProtocol>, PartHandlers>();

/**
 * Records which handlers run. The engine calls the host's `keyOf` with a handler's name before the handler first runs
 * on a node, so recording adds no cost per step.
 */
export class HandlerCoverage {
  /** The nodes at which each handler ran. */
  private readonly ran = new Map<string, string[]>();
  readonly host: HostServices;

  constructor(host: HostServices = {}) {
    const { progress = new Int32Array(2), keyOf: outerKeyOf } = codeWatchOf(host) ?? host;
    const keys = new Map<string, number>();
    const firstKeyOf = (name: string): number => {
      const [handler, node] = handlerIn(name);
      append(this.ran, handler, node);
      return outerKeyOf?.(name) ?? 1;
    };
    const keyOf = (name: string): number => getOrInsert(keys, name, () => firstKeyOf(name));
    this.host = { ...host, progress, keyOf };
  }

  missed(scenario: Scenario, marks: ReadonlyMap<string, number>): Missed {
    const unmarked = ({ marks: declared = [] }: AnyProtocol): string[] => declared.filter((mark) => !marks.has(mark));
    const ofParts = (names: (part: Part<AnyProtocol>) => readonly string[]): string[] =>
      partsOf(scenario).flatMap((part) => names(part).map((name) => qualified(part.name, name)));
    return { marks: ofParts((part) => unmarked(part.protocol)), handlers: ofParts((part) => this.missedIn(part)) };
  }

  /** All forwarded requests share one handler. */
  private missedIn(part: Part<AnyProtocol>): string[] {
    const { nodes, own, forwarded } = getOrInsert(handlersByPart, part, () => handlersOfPart(part));
    const ran = (handler: string): boolean => this.ran.get(handler)?.some((node) => nodes.has(node)) === true;
    const missed = own.filter((handler) => !ran(handler));
    return forwarded.length === 0 || forwarded.some(ran) ? missed : [...missed, 'onAnyRequest'];
  }
}

/** The result handler of a port that is not connected cannot run. */
function handlersOfPart({ protocol, original, copies, ports }: Part<AnyProtocol>): PartHandlers {
  const own = handlersOf(original, Object.keys(ports));
  const forwarded = handlersOf(protocol).filter((handler) => !own.includes(handler));
  return { nodes: new Set(copies.flatMap(({ nodes }) => nodes)), own, forwarded };
}

function handlersOf(protocol: AnyProtocol, ports: readonly string[] = []): string[] {
  if (!nodeKindOf(protocol).hasUserHandlers) return [];
  const handlers = (['onMessage', 'onTimer', 'onRequest'] as const).flatMap((kind) =>
    Object.keys(protocol[kind]).map((name) => `${kind}.${name}`),
  );
  return [...handlers, ...ports.map((port) => `onResult.${port}`)];
}

/** Extracts `onMessage.Vote` and `n1` from `raft's onMessage.Vote at n1`. */
function handlerIn(name: string): readonly [handler: string, node: string] {
  const end = name.lastIndexOf(' at ');
  return [name.slice(name.indexOf("'s ") + 3, end), name.slice(end + 4)];
}

/** Returns the marks and handlers that both campaigns missed. */
export function missedByBoth(one: Missed | null, other: Missed | null): Missed | null {
  if (one === null || other === null) return one ?? other;
  return {
    marks: one.marks.filter((mark) => other.marks.includes(mark)),
    handlers: one.handlers.filter((handler) => other.handlers.includes(handler)),
  };
}
