import type { ClientIndex } from '../kernel/numbers.js';
import type { ClientsConfig } from '../config.js';
import type { Kernel } from '../kernel/kernel.js';
import { NONE } from '../trace/log.js';
import { toInteger } from '../random/choices.js';
import { nodesByName, resolveWhom, type WhomContext } from '../faults/whom.js';

/** One attempt of a client. */
interface Asking {
  /** Index among the clients. */
  readonly client: ClientIndex;
  readonly attempt: number;
  /** The node that it asked last, or `NONE`. */
  readonly asked: number;
  /** The node that it takes for the leader, or `NONE`. */
  readonly leader: number;
}

/** Picks the node that a client asks, by the policy of its workload. */
export class ClientTargets {
  private readonly context: WhomContext;
  /** The nodes that a client may ask, by group. */
  private readonly everyNode: readonly (readonly number[])[];
  /** The nodes that the policy names, where these cannot change during the run. */
  private readonly named: readonly number[] | null;

  constructor(
    private readonly kernel: Kernel,
    private readonly policy: NonNullable<ClientsConfig['target']>,
    zones: Readonly<Record<string, readonly string[]>>,
  ) {
    const { nodes, clientNames, choices } = kernel;
    this.context = { nodes, clients: clientNames, zones, choices, scope: 'clients' };
    const { groups } = nodes;
    this.everyNode = Array.from({ length: groups.count }, (_, group) => {
      const [from, to] = groups.range(group);
      return Array.from({ length: to - from }, (__, i) => from + i);
    });
    this.named = typeof policy === 'object' ? nodesByName(policy.nodes, nodes) : null;
  }

  /** @param draw a number in [0, 1), drawn where it is needed */
  target({ client, attempt, asked, leader }: Asking, draw: () => number): number {
    const { policy } = this;
    const { groups } = this.kernel.nodes;
    const own = this.everyNode[groups.ofClient(client)]!;
    if (policy === 'pinned' && attempt > 1 && leader !== NONE) return leader;
    if (policy === 'sticky' || policy === 'pinned') return own[Math.floor(client / groups.count) % own.length]!;
    if (policy === 'leader' && leader !== NONE) return leader;
    const among = typeof policy === 'object' ? this.among(policy.nodes, own) : own;
    // Any other than the one that was asked last.
    const leftOut = among.length > 1 ? among.indexOf(asked) : -1;
    const last = leftOut < 0 ? among.length - 1 : among.length - 2;
    const place = toInteger(draw(), 0, last);
    return among[leftOut >= 0 && place >= leftOut ? place + 1 : place]!;
  }

  private among(whom: Parameters<typeof resolveWhom>[0], own: readonly number[]): readonly number[] {
    const { groups, count } = this.kernel.nodes;
    if (this.named !== null && groups.count === 1) return this.named;
    const group = groups.of(own[0]!);
    const named = this.named ?? resolveWhom(whom, this.context);
    const targets = named.filter((index) => index < count && groups.of(index) === group);
    return targets.length > 0 ? targets : own;
  }
}
