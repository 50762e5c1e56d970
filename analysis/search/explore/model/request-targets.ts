import type { TargetPolicy } from '../../../../engine/clients/clients-config.js';
import { isSelectorList, type NodeSelector } from '../../../../engine/selectors/node-selector.js';
import { resolveTarget } from '../../../../engine/selectors/resolve-target.js';
import type { Role } from '../../../../engine/index.js';
import { nodeNames } from '../../../../engine/layout/node-names.js';
import { NodeTable } from '../../../../engine/nodes/nodes.js';
import { nodeId } from '../../../../engine/protocol/shape.js';
import { Choices } from '../../../../engine/random/choices.js';
import { workloadClients } from '../../../../engine/clients/client-phase.js';
import { isRunning, viewOf, type NodeState } from './node-state.js';
import type { Setup } from './setup.js';

/** Returns the state of the model's node with this index. */
export type StateOfNode = (index: number) => NodeState;

/** The nodes that clients may call by their target policy. It follows the engine's `ClientTargets`. */
export class RequestTargets {
  /** True if a selector names a role, so that the targets depend on the state in which a request is sent. */
  readonly followsRoles: boolean;
  readonly followsRedirects: boolean;
  /** True if each client has a node of its own. */
  readonly tiesClients: boolean;
  private readonly policies: readonly TargetPolicy[];
  /** For each policy, the nodes that it selects if no node has a role. */
  private readonly fixed: readonly (readonly string[])[];
  private readonly table: ScenarioNodes;

  constructor(private readonly setup: Setup) {
    const { target = 'leader', opening } = setup.config.clients ?? {};
    this.policies = opening?.target === undefined ? [target] : [target, opening.target];
    this.table = new ScenarioNodes(setup);
    this.fixed = this.policies.map((policy) => this.selectedBy(policy));
    this.followsRoles = this.table.hasReadRole;
    this.followsRedirects = this.policies.some(followsRedirects);
    this.tiesClients = this.policies.some(isTied);
  }

  /** Returns the nodes that a client may call. With `followsRoles`, that needs the nodes' states. */
  of(client: string, stateOf?: StateOfNode): readonly string[] {
    this.table.stateOf = stateOf;
    const position = Number(client.slice(1)) - 1;
    const nodes = this.policies.flatMap((policy, i) => {
      const among = stateOf === undefined ? this.fixed[i]! : this.selectedBy(policy);
      return isTied(policy) ? among[position % among.length]! : among;
    });
    return [...new Set(nodes)];
  }

  /** As in the engine, a selector that matches no node allows them all. */
  private selectedBy(policy: TargetPolicy): readonly string[] {
    const { nodes, config } = this.setup;
    if (typeof policy !== 'object') return nodes.ids;
    const selected = resolveTarget(withEveryDraw(policy.nodes, true), {
      nodes: this.table,
      clients: Array.from({ length: workloadClients(config.clients) }, (_, i) => `c${i + 1}`),
      zones: config.zones ?? {},
      choices: new Choices(config.seed),
      scope: 'clients',
    });
    const own = nodes.ids.filter((_, index) => selected.includes(index));
    return own.length > 0 ? own : nodes.ids;
  }
}

/** The nodes of the scenario, as selectors see them. The model may have only the first of them. */
class ScenarioNodes extends NodeTable {
  stateOf: StateOfNode | undefined;
  hasReadRole = false;

  constructor(private readonly setup: Setup) {
    const { size, nodes } = setup;
    super(size.nodes > nodes.count ? nodeNames(size.nodes).map(nodeId) : nodes.ids);
  }

  override isUp(index: number): boolean {
    return index < this.setup.nodes.count && (this.stateOf === undefined || isRunning(this.stateOf(index)));
  }

  override role(index: number): Role | undefined {
    const { setup, stateOf } = this;
    this.hasReadRole = true;
    return stateOf && setup.protocol.role?.(viewOf(setup, index, () => stateOf(index)));
  }
}

/** Replaces each random selection with one that covers all its outcomes. */
function withEveryDraw(selector: NodeSelector, isIncluded: boolean): NodeSelector {
  if (typeof selector === 'string') return selector;
  if (isSelectorList(selector)) return selector.map((item) => withEveryDraw(item, isIncluded));
  if ('not' in selector) return { not: withEveryDraw(selector.not, !isIncluded) };
  if (!('random' in selector)) return selector;
  return isIncluded ? withEveryDraw(selector.of ?? 'all', true) : [];
}

function isTied(policy: TargetPolicy): boolean {
  return typeof policy === 'object' ? policy.isPinned === true : policy === 'sticky' || policy === 'pinned';
}

function followsRedirects(policy: TargetPolicy): boolean {
  return typeof policy === 'object' ? policy.isPinned === true : policy !== 'sticky';
}
