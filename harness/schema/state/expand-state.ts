import { definedFields } from '../../../base/maps.js';
import { isRecord } from '../../../base/objects.js';
import type { AnyProtocol, ExpandedState, ImpossibleState, NodeId, Plain, StateLine } from '../../../engine/index.js';
import { nodeNames } from '../../../engine/layout/node-names.js';
import { isComposed, protocolOfNode } from '../../../engine/layout/parts-of.js';
import type { GivenNode, GivenState } from '../../../engine/protocol/given-state.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { nearest } from '../../nearest.js';
import { excerpt, type Problem } from '../../fields/problems.js';
import type { ScenarioData } from '../schema.js';
import { mergeFields } from './merge-fields.js';
import { clausesOf, StateError, writtenNodes, type WrittenNode } from './state-lines.js';

/** The fields of a scenario that follow from its `state`. */
type StateFields = Pick<ScenarioData, 'givenState' | 'options'>;

type Line = StateLine & { readonly isDown: boolean };

/** The nodes' states after one choice of the values that the lines omit. */
interface Completion extends Pick<ExpandedState<never>, 'assumption'>, Findings {
  readonly nodes: GivenState['nodes'];
  readonly options?: Record<string, Plain>;
}

/** The results of the protocol's rules. Only a state without violations can have unseen events. */
interface Findings extends Pick<GivenState, 'unseenEvents'> {
  readonly violations: readonly ImpossibleState[];
}

const DOWN = /^(is )?(down|crashed)$/i;
/** The number of alternatives can be exponential in the number of lines. */
const ALTERNATIVES_MAX = 3_000;

/** Validates a scenario's `state`, and expands it to the complete state of each node. */
export function withGivenState(
  data: ScenarioData,
  protocol: AnyProtocol,
): { readonly data: ScenarioData; readonly problems: readonly Problem[] } {
  try {
    const written = writtenNodes(data.state ?? '');
    return { data: written.length === 0 ? data : { ...data, ...expand(written, data, protocol) }, problems: [] };
  } catch (error) {
    if (!(error instanceof StateError)) throw error;
    return { data, problems: [error.problem] };
  }
}

function expand(written: readonly WrittenNode[], data: ScenarioData, protocol: AnyProtocol): StateFields {
  const ids = nodeNames(data.nodes);
  const isOneCluster = !isComposed(protocol) && data.groupSize === undefined;
  const nodes = new Map<string, GivenNode>();
  for (const { id, value, fail } of written) {
    if (!ids.includes(id)) fail(`the scenario has no node ${excerpt(id)}; ${nearest(id, ids)}`);
    const own = protocolOfNode(protocol, id);
    const kind = nodeKindOf(own);
    if (!kind.canCopyState) fail(`a state can be given only to a protocol of handlers, not to ${kind.name}`);
    if (isRecord(value)) {
      const durable = mergeFields(own.durable() as object, value, own.givenState?.example, fail);
      nodes.set(id, { durable, volatile: {}, isDown: false });
    } else if (!isOneCluster || own.givenState?.notation === undefined) {
      const why = isOneCluster ? `${own.name} has no short notation` : 'a short notation needs a single cluster';
      fail(`expected a mapping of durable fields, got ${excerpt(value)}; ${why}`);
    }
  }
  const members = ids.filter((id) => data.standby?.includes(id) !== true || written.some((node) => node.id === id));
  const inNotation = nodes.size < written.length ? members.filter((id) => !nodes.has(id)) : [];
  const judge = (all: GivenState['nodes']): Findings =>
    isOneCluster ? findingsOn(all, members, protocol) : { violations: [] };
  const lines = inNotation.map((id) => lineOf(id, written));
  const complete = ({ nodes: states, options, assumption }: ExpandedState<never>): Completion => {
    const all = new Map([...nodes, ...lines.map((line, i) => [line.id, nodeOf(line, states[i]!, protocol)] as const)]);
    return { nodes: all, ...judge(all), ...definedFields({ options, assumption }, ['options', 'assumption']) };
  };
  const expanded = lines.length === 0 ? { nodes: [] } : protocol.givenState!.notation!.expand(lines);
  const { options, ...chosen } = bestCompletion(expanded as ExpandedState<never>, complete);
  return {
    givenState: { ...chosen, impossibility: chosen.violations[0] ?? null },
    ...(options && { options: { ...options, ...data.options } }),
  };
}

/**
 * Returns the first completion that is possible, preferably without unseen events. If there is none, the one with the fewest
 * violations shows those that no choice avoids.
 *
 * @throws StateError if there are too many alternatives to find a possible one
 */
function bestCompletion(
  expanded: ExpandedState<never>,
  complete: (state: ExpandedState<never>) => Completion,
): Completion {
  const isPlausible = ({ violations, unseenEvents }: Completion): boolean =>
    violations.length === 0 && unseenEvents === undefined;
  let best = complete(expanded);
  if (isPlausible(best)) return best;
  let tried = 0;
  for (const alternative of expanded.alternatives ?? []) {
    const completion = complete(alternative);
    if (isPlausible(completion)) return completion;
    if (completion.violations.length < best.violations.length) best = completion;
    if (++tried < ALTERNATIVES_MAX) continue;
    if (best.violations.length === 0) break;
    const message = `the lines omit too much to decide whether the state is possible; give more of its terms or epochs, or correct this: ${best.violations[0]!.message}`;
    throw new StateError({ path: ['state'], message });
  }
  return best;
}

/** A node without a line has an empty one. */
function lineOf(id: string, written: readonly WrittenNode[]): Line {
  const { value, fail } = written.find((node) => node.id === id) ?? { ...written[0]!, value: '' };
  const clauses = clausesOf(value as string);
  return {
    id: id as NodeId,
    clauses: clauses.filter((clause) => !DOWN.test(clause)),
    isDown: clauses.some((clause) => DOWN.test(clause)),
    refuse: (text, expected) => fail(`expected ${expected}, got ${excerpt(text)}`),
  };
}

function nodeOf(
  { isDown }: Line,
  { durable, volatile = {} }: { readonly durable: object; readonly volatile?: object },
  protocol: AnyProtocol,
): GivenNode {
  return { durable: { ...(protocol.durable() as object), ...durable }, volatile, isDown };
}

function findingsOn(nodes: GivenState['nodes'], members: readonly string[], protocol: AnyProtocol): Findings {
  const pictured = members.map((id) => ({
    id: id as NodeId,
    durable: nodes.get(id)?.durable ?? (protocol.durable() as object),
    volatile: { ...(protocol.volatile() as object), ...nodes.get(id)?.volatile },
  }));
  const violations = [protocol.givenState?.impossibility?.(pictured as never) ?? []].flat();
  const unseenEvents = violations.length === 0 ? protocol.givenState?.unseenEvents?.(pictured as never) : undefined;
  return { violations, ...(unseenEvents !== undefined && { unseenEvents }) };
}
