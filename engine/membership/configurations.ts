import { UsageError } from '../../base/errors.js';
import { LEADING_ROLES } from './service-quorums.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import { UNKNOWN_ROLE } from '../programs/operating-system.js';
import { configurationOf } from '../protocol/position.js';
import { ChangeTally } from './change-tally.js';
import { ConfigurationRules } from './configuration-rules.js';
import {
  configurationMistake,
  haveSameMembers,
  isQuorumOf,
  membersOf,
  sortedMembers,
  voterSetsOf,
  type ClusterConfiguration,
} from '../protocol/configuration.js';
import { MEMBERSHIP_MARKS } from './membership-config.js';

/** The declaration after a node's latest step. It stays while the node is down. */
interface Declared {
  configuration: ClusterConfiguration;
  adoptedAt: EventId;
  index: number;
  leads: boolean;
}

const UNKNOWN: ClusterConfiguration = Object.freeze({ voters: [] });
const POSITION_FIELDS: readonly string[] = ['index', 'members'];

/**
 * Follows the configurations that the nodes declare, in a run with `membership`. A spare or a removed node keeps an
 * outdated one for ever, so the *current* configuration is that of the node that has applied the most.
 */
export class Configurations {
  current = UNKNOWN;
  readonly rules: ConfigurationRules;
  readonly changes = new ChangeTally();
  private furthest = -Infinity;
  private readonly declared: Declared[];
  /** The latest configuration that has reached a majority of its voters. */
  private effective = { configuration: UNKNOWN, adoptedAt: 0 };
  /** False while the nodes may still be assembling their first configuration. */
  private isFounded = false;
  /** True if every node declares its roles, and none of them leads. No election then ends the founding. */
  private readonly isLeaderless: boolean;
  private step: EventId = 0;

  constructor(private readonly kernel: Kernel) {
    const { nodes, recorder } = kernel;
    this.declared = nodes.ids.map(() => ({ configuration: UNKNOWN, adoptedAt: 0, index: -Infinity, leads: false }));
    this.isLeaderless = nodes.runtimes.every(({ protocol }) => protocol.roles?.some(isLeading) === false);
    this.rules = new ConfigurationRules(
      ({ node, incarnation }) => this.isUp(node) && nodes.incarnation[nodes.index(node)] === incarnation,
      (rule, message, node) => void recorder.recordViolation(rule, message, nodes.index(node), this.step),
    );
  }

  /** @throws UsageError if the node's configuration is invalid, or names an unknown node */
  afterStep(node: Endpoint, event: EventId): void {
    const { nodes, positions, recorder } = this.kernel;
    const position = positions.declaredBy(node);
    const given = position && configurationOf(position);
    // The hooks check the declaration of a program, which also has a position before it calls them.
    if (position && nodes.runtimes[node]!.protocol.position !== undefined) this.validate(node, given ?? position);
    if (!given) return;
    this.step = event;
    const declared = this.declared[node]!;
    const { configuration: former, leads: hasLed } = declared;
    const isNew = !haveSameMembers(former, given);
    if (isNew) this.adopt(node, given);
    const { configuration } = declared;
    declared.index = position.index;
    this.noteRole(node);
    if (isNew && hasLed && (declared.leads || !configuration.voters.includes(nodes.ids[node]!)))
      this.changes.noteProposal(former, configuration);
    if (position.index >= this.furthest && configuration.voters.length > 0 && !positions.isReplaying(node)) {
      if (isNew || position.index > this.furthest) this.current = configuration;
      this.furthest = position.index;
      this.noteEffect(node);
    }
    if (given.asOf === undefined || recorder.stopping) return;
    const incarnation = nodes.incarnation[node]!;
    this.rules.check({ node: nodes.ids[node]!, incarnation, configuration, asOf: { ...given.asOf } }, given.committed);
  }

  /** Returns a node's own configuration, or the current one if it knows none. */
  knownTo(node: Endpoint): ClusterConfiguration {
    const { configuration } = this.declared[node]!;
    return configuration.voters.length > 0 ? configuration : this.current;
  }

  /** Returns the running nodes that believe that they lead, beginning with the highest term. */
  leaders(): Endpoint[] {
    const { nodes } = this.kernel;
    const termOf = (node: Endpoint): number => Number(nodes.role(node)?.term ?? 0);
    return [...this.declared.keys()].filter((node) => this.leads(node)).sort((a, b) => termOf(b) - termOf(a));
  }

  /** A leader that has been removed counts until it steps down. Every node counts until one declares its voters. */
  isMember(node: Endpoint): boolean {
    return (
      this.current === UNKNOWN || this.leads(node) || membersOf(this.current).includes(this.kernel.nodes.ids[node]!)
    );
  }

  /**
   * Returns the sets of voters *in force*, of each of which service may need a majority. Besides the current ones, they
   * are those of any node that may have to lead next, which can be ahead by a pending change, or behind.
   */
  votersInForce(): (readonly string[])[] {
    const { ids } = this.kernel.nodes;
    const current = voterSetsOf(this.current);
    const mayLead = ({ index }: Declared, node: Endpoint): boolean =>
      index === this.furthest || current.some((voters) => voters.includes(ids[node]!));
    return [...current, ...this.declared.filter(mayLead).flatMap(({ configuration }) => voterSetsOf(configuration))];
  }

  /** Returns the running nodes without any one of which every set in force keeps a running majority. */
  dispensable(): string[] {
    const sets = this.votersInForce();
    return this.kernel.nodes.ids.filter(
      (lost) => this.isUp(lost) && isQuorumOf(sets, (voter) => voter !== lost && this.isUp(voter)),
    );
  }

  private validate(node: Endpoint, position: object): void {
    const mistake = configurationMistake(position, POSITION_FIELDS);
    if (mistake === undefined) return;
    const hint = '"membership" needs the configuration of each node; a spare that knows none returns voters: []';
    throw new UsageError('membership', `the position of ${this.kernel.nodes.ids[node]}: ${mistake}`, hint);
  }

  private adopt(node: Endpoint, given: ClusterConfiguration): void {
    const { ids } = this.kernel.nodes;
    const unknown = membersOf(given).find((member) => this.kernel.nodes.index(member) < 0);
    if (unknown !== undefined) {
      const problem = `the configuration of ${ids[node]} lists ${JSON.stringify(unknown)}, which is no node`;
      throw new UsageError('unknown-node', problem, `expected some of ${ids.join(', ')}`);
    }
    const configuration = sortedMembers(given);
    Object.assign(this.declared[node]!, { configuration, adoptedAt: this.kernel.events });
    this.kernel.mark(node, this.step, MEMBERSHIP_MARKS.adopted, configuration);
  }

  private noteRole(node: Endpoint): void {
    const declared = this.declared[node]!;
    const role = this.kernel.nodes.role(node);
    const leads = role !== undefined && isLeading(role.name);
    if (leads && !declared.leads) this.kernel.mark(node, this.step, MEMBERSHIP_MARKS.leads, undefined);
    declared.leads = leads;
    const needsNoLeader = this.isLeaderless || role === undefined || role.name === UNKNOWN_ROLE;
    this.isFounded ||= this.effective.configuration !== UNKNOWN && (leads || needsNoLeader);
  }

  private noteEffect(node: Endpoint): void {
    const { configuration, adoptedAt } = this.declared[node]!;
    const { effective, kernel } = this;
    if (adoptedAt <= effective.adoptedAt || configuration.oldVoters !== undefined) return;
    if (haveSameMembers(configuration, effective.configuration)) return;
    const hasAdopted = (voter: string): boolean =>
      haveSameMembers(this.declared[kernel.nodes.index(voter)]!.configuration, configuration);
    if (!isQuorumOf([configuration.voters], hasAdopted)) return;
    this.effective = { configuration, adoptedAt };
    this.changes.noteEffect(effective.configuration, configuration);
    if (this.isFounded) kernel.mark(node, this.step, MEMBERSHIP_MARKS.changed, { voters: configuration.voters });
  }

  private leads(node: Endpoint): boolean {
    return this.declared[node]!.leads && this.kernel.nodes.isUp(node);
  }

  private isUp(name: string): boolean {
    const { nodes } = this.kernel;
    return nodes.isUp(nodes.index(name));
  }
}

function isLeading(role: string): boolean {
  return LEADING_ROLES.includes(role.toLowerCase());
}
