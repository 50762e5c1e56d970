import { invariant, type DeepReadonly, type Invariant, type NodeView } from '../../engine/index.js';
import { copyOfConfigurations } from './configuration.js';
import type { MultiPaxos, PlacedConfiguration } from './shape.js';

type View = NodeView<MultiPaxos>;

interface Memory {
  /** The most recent configurations seen on any node, sorted by `from`. */
  known: PlacedConfiguration[];
  /** The highest slot whose configuration is known to at least one node. */
  horizon: number;
  /** Each node's state at the last check. */
  seen: Map<string, { readonly executed: number; readonly latest: number; readonly count: number }>;
  lastVoted: Map<string, number>;
}

const REMEMBERED_CONFIGURATIONS_MAX = 50;

export const slotConfiguration: Invariant<MultiPaxos> = invariant({
  name: 'Slot Configuration',
  says:
    'All nodes that have executed slot i − α agree on the configuration of slot i. Only members of that configuration vote in slot i, ' +
    'and only after that configuration is known.',
  source: 'Paxos Made Simple, section 3: the state after command i specifies the servers that execute instance i + α',
  memory: (): Memory => ({ known: [], horizon: 0, seen: new Map(), lastVoted: new Map() }),
  vacuous: ({ lastVoted }) => (lastVoted.size > 0 ? null : 'no acceptor voted'),
  afterStep(memory, node) {
    const { configurations } = node.volatile;
    const latest = configurations[configurations.length - 1];
    if (latest === undefined) return null;
    return differs(memory, node, latest) ?? votesOutside(memory, node);
  },
});

function differs(memory: Memory, view: View, { from: latest }: DeepReadonly<PlacedConfiguration>): string | null {
  const { id, volatile, options } = view;
  const { executed, configurations } = volatile;
  const before = memory.seen.get(id);
  const count = configurations.length;
  if (before?.executed === executed && before.latest === latest && before.count === count) return null;
  memory.seen.set(id, { executed, latest, count });
  const horizon = executed + options.alpha;
  for (const configuration of configurations) {
    if (recordConfiguration(memory, configuration) && configuration.from <= memory.horizon) {
      return `${id} learned too late that configuration {${show(configuration)}} starts at slot ${configuration.from}: other nodes could already propose for that slot`;
    }
  }
  memory.horizon = Math.max(memory.horizon, horizon);
  for (let position = memory.known.length - 1; position >= 0; position -= 1) {
    const known = memory.known[position]!;
    if (known.from > horizon) continue;
    if (known.from < configurations[0]!.from) break;
    const own = configurations.find(({ from }) => from === known.from);
    if (own !== undefined && sameMembers(own, known)) continue;
    return `${id} has executed up to slot ${executed} but does not know that configuration {${show(known)}} starts at slot ${known.from}`;
  }
  return null;
}

/** Records a configuration. Returns true if it was not known before. */
function recordConfiguration({ known }: Memory, configuration: DeepReadonly<PlacedConfiguration>): boolean {
  if (known.some(({ from }) => from === configuration.from)) return false;
  if (known.length === REMEMBERED_CONFIGURATIONS_MAX && configuration.from < known[0]!.from) return false;
  known.push(...copyOfConfigurations([configuration]));
  known.sort((a, b) => a.from - b.from);
  if (known.length > REMEMBERED_CONFIGURATIONS_MAX) known.shift();
  return true;
}

function sameMembers(a: DeepReadonly<PlacedConfiguration>, b: PlacedConfiguration): boolean {
  return a.members.length === b.members.length && a.members.every((member) => b.members.includes(member));
}

function votesOutside(memory: Memory, { id, volatile: { lastVoted } }: View): string | null {
  if (lastVoted === 0 || memory.lastVoted.get(id) === lastVoted) return null;
  memory.lastVoted.set(id, lastVoted);
  if (lastVoted > memory.horizon) {
    return `${id} voted in slot ${lastVoted}, but configurations are known only up to slot ${memory.horizon}`;
  }
  let inForce: PlacedConfiguration | undefined;
  for (const configuration of memory.known) if (configuration.from <= lastVoted) inForce = configuration;
  if (inForce === undefined || inForce.members.includes(id)) return null;
  return `${id} voted in slot ${lastVoted}, but is not in that slot's configuration {${show(inForce)}}`;
}

function show({ members }: DeepReadonly<PlacedConfiguration>): string {
  return members.join(', ');
}
