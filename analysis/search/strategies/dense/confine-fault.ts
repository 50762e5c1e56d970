import { selectorOf } from '../../../../engine/selectors/node-selector.js';
import type { Fault, PartitionShape, NodeSelector } from '../../../../engine/index.js';
import { qualified } from '../../../../engine/protocol/system-layout.js';
import type { WindowFrame } from './window.js';

/**
 * Rewrites a fault that was drawn for a cluster alone, so that it affects only one copy of a part. For example, a crash
 * of `all` becomes a crash of `db2`, and a trigger counts only the events at the nodes of `db2`.
 *
 * @param frame the frame from which the fault was drawn, whose `nodes` are those of the copy
 * @param hasPeers false if the nodes do not talk to each other. Network faults then cut them off from other parts.
 */
export function confinedTo(frame: WindowFrame, copy: string, hasPeers: boolean, fault: Fault): Fault {
  const scope = new CopyScope(frame, copy);
  const when = fault.when && { when: { ...fault.when, node: copy } };
  if ('target' in fault) return { ...fault, ...when, target: scope.confined(fault.target) };
  if (fault.do === 'partition')
    return { ...fault, ...when, shape: hasPeers ? scope.inside(fault.shape) : scope.fromOthers(fault.shape) };
  if (fault.do !== 'link' && fault.do !== 'reset') return fault;
  const { from, to } = fault;
  if ((from ?? to) === undefined) return { ...fault, ...when, from: copy, to: copy };
  // An end that is left open also matches the callers, as it matches the clients of a cluster alone.
  const end = (target: NodeSelector): NodeSelector =>
    hasPeers || target !== 'all' ? scope.confined(target) : scope.others();
  return {
    ...fault,
    ...when,
    ...(from !== undefined && { from: end(from) }),
    ...(to !== undefined && { to: end(to) }),
  };
}

class CopyScope {
  constructor(
    private readonly frame: WindowFrame,
    private readonly copy: string,
  ) {}

  /** Random nodes are chosen now, because a partition must name the same nodes on one side and omit them on the other. */
  confined(target: NodeSelector): NodeSelector {
    const { random, nodes, scenario } = this.frame;
    if (typeof target === 'string') return target === 'all' ? this.copy : target;
    if ('not' in target) return this.except(this.confined(target.not));
    if (Array.isArray(target)) return target.map((one: NodeSelector) => this.confined(one));
    if (!('random' in target)) return target;
    if (target.random === 1 && scenario.protocol.roles?.includes('leader') === true && random.chance(0.25))
      return qualified(this.copy, 'leader');
    const excluded = typeof target.of === 'object' && 'not' in target.of ? target.of.not : undefined;
    const others = nodes.filter((node) => node !== excluded);
    return selectorOf(random.sample(others.length > 0 ? others : nodes, target.random));
  }

  /** Selects the nodes of all other parts and copies. */
  others(): NodeSelector {
    return { not: this.copy };
  }

  /** Partitions the copy. Callers usually still reach both sides, so they can ask a deposed leader. */
  inside(shape: PartitionShape): PartitionShape {
    const { random, nodes } = this.frame;
    if ('groups' in shape) return { groups: shape.groups.map((group) => this.confined(group)) };
    if ('from' in shape) return { from: this.confined(shape.from), to: this.confined(shape.to) };
    if ('isolate' in shape) {
      const isolated = this.confined(shape.isolate);
      return random.chance(0.15) ? { isolate: isolated } : { groups: [isolated, this.except(isolated)] };
    }
    // The engine builds the other shapes from all nodes of the system, so their groups are listed here.
    const order = random.shuffled(nodes);
    const half = Math.floor(order.length / 2);
    if ('halves' in shape || order.length < 3) return { groups: [order.slice(0, half), order.slice(half)] };
    if ('bridge' in shape) return { groups: [order.slice(0, half + 1), order.slice(half)] };
    return { groups: order.slice(1).map((node, i) => ['hub' in shape ? order[0]! : order[i]!, node]) };
  }

  /** Cuts nodes of the copy off from the other parts, in one direction or both. */
  fromOthers(shape: PartitionShape): PartitionShape {
    if ('isolate' in shape) return { isolate: this.confined(shape.isolate) };
    if (!('from' in shape)) return { isolate: this.copy };
    return shape.from === 'all'
      ? { from: this.others(), to: this.confined(shape.to) }
      : { from: this.confined(shape.from), to: this.others() };
  }

  private except(target: NodeSelector): NodeSelector {
    const { nodes } = this.frame;
    const names = [target].flat();
    return names.every((name) => typeof name === 'string' && nodes.includes(name))
      ? nodes.filter((node) => !names.includes(node))
      : { not: [target, this.others()] };
  }
}
