import {
  formatDuration,
  invariant,
  ms,
  type Backend,
  type DeepReadonly,
  type Invariant,
  type NodeId,
  type NodeView,
  type OptionsOf,
  type Port,
  type World,
} from '../../engine/index.js';

/*
 * The parts that the membership protocols share. Each member is the agent of one machine, and a name's suffix
 * identifies the machine: agent-2 runs beside app-2. A lookup of app lists app-2 for as long as agent-2 is a member.
 */

export const INSTANCES_PORT: Port = {
  summary: 'the parts whose nodes run on the machines of the members',
  optional: true,
  many: true,
};

function machineOf(id: string): string {
  return id.slice(id.lastIndexOf('-') + 1);
}

/** Returns the nodes of `service` on the machines of `members`, or the members if there is no service to look up. */
export function addressesOf(
  service: string | undefined,
  instances: readonly Backend[],
  members: readonly NodeId[],
): NodeId[] {
  if (service === undefined || instances.length === 0) return [...members];
  const machines = new Set(members.map(machineOf));
  return instances.flatMap(({ part, nodes }) =>
    part === service ? nodes.filter((id) => machines.has(machineOf(id))) : [],
  );
}

/** The `wiringConflict` of a membership protocol. */
export function machineConflict(
  _options: unknown,
  backends: (port: string) => readonly Backend[],
  members: number,
): string | null {
  const larger = backends('instances').find(({ nodes }) => nodes.length > members);
  if (larger === undefined) return null;
  return `${larger.name} has ${larger.nodes.length} nodes, and each needs a member on its machine, but this part has ${members}`;
}

interface Detector<P> {
  readonly source: string;
  /** Returns the members that a running node lists, including itself. */
  listed(node: NodeView<P>): readonly NodeId[];
  /** Returns a member that a running node lists but suspects. */
  suspected?(node: NodeView<P>): NodeId | undefined;
  /** The time that a cluster of this size needs to agree, once the faults have ended. */
  settlingMs(options: DeepReadonly<OptionsOf<P>>, size: number): number;
  disabled?(options: DeepReadonly<OptionsOf<P>>): string | null;
}

/** Builds the liveness check of a membership protocol: strong completeness and eventual accuracy. */
export function viewsConverge<P extends { options: { repairedAfterMs: number | null } }>(
  detector: Detector<P>,
): Invariant<P> {
  const repairedAfterMs = (options: unknown) => (options as P['options']).repairedAfterMs;
  const whyNotDue = ({ nodes, now }: World<P>): string | null => {
    const options = nodes.find(({ up }) => up)?.options;
    if (options === undefined) return 'all nodes were down at the end';
    const dueMs = repairedAfterMs(options)! + detector.settlingMs(options, nodes.length);
    return now < ms(dueMs) ? `the run ended before the views were due to agree, at ${formatDuration(ms(dueMs))}` : null;
  };
  return invariant({
    name: 'Views Converge',
    says: 'Some time after the last fault, every running node lists exactly the running nodes.',
    source: detector.source,
    memory: () => null,
    disabled: (options) =>
      repairedAfterMs(options) === null ? 'options.repairedAfterMs is not set' : detector.disabled?.(options),
    vacuous: (_, world) => whyNotDue(world),
    afterStep: () => null,
    allowsEarlyEnd: true,
    atEnd(_, world) {
      if (whyNotDue(world) !== null) return null;
      const { nodes } = world;
      for (const node of nodes.filter(({ up }) => up)) {
        const suspected = detector.suspected?.(node);
        if (suspected !== undefined) return `${node.id} still suspects ${suspected}`;
        const listed = new Set(detector.listed(node));
        const wrong = nodes.find(({ id, up }) => listed.has(id) !== up);
        if (wrong === undefined) continue;
        return `${node.id} ${wrong.up ? 'omits' : 'lists'} ${wrong.id}, which is ${wrong.up ? 'running' : 'down'}`;
      }
      return null;
    },
  });
}
