import { formatRef, OPERATOR_SEQUENCE, parseRef } from '../clients/request-ref.js';
import { UsageError } from '../errors.js';
import { CALL } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { MessageSender } from '../network/message-sender.js';
import type { Lifecycle } from '../nodes/lifecycle.js';
import { STATUS } from '../nodes/nodes.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import { REQUEST_PREFIX } from '../protocol/runtime.js';
import type { Plain } from '../protocol/shape.js';
import { US_PER_MS, type Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import type { QuorumLog } from './quorum-log.js';

const RETRY_INTERVAL: Micros = 250 * US_PER_MS;

/** One administrative request of a replacement. */
interface MembershipRequest {
  readonly name: string;
  readonly args: Plain;
  /** The node to stop once the request has succeeded. */
  readonly removes?: Endpoint;
}

/** Returns the reason why a protocol's members cannot be replaced, or null if they can. */
export function whyNotReplaceable({ name, onRequest }: AnyProtocol): string | null {
  if ('changeMembers' in onRequest || ('addServer' in onRequest && 'removeServer' in onRequest)) return null;
  return `${name} cannot replace a member: it needs the request changeMembers { voters }, or both addServer and removeServer { server }`;
}

/**
 * Carries out `replace` faults, one at a time. It sends each request to all nodes, from the address of each client in
 * turn, until one node acknowledges it. These requests are not part of the workload, so the history omits them.
 */
export class Operator {
  readonly replacements = { begun: 0, completed: 0 };
  private readonly requests: MembershipRequest[] = [];
  /** The index of the first request that has not succeeded. */
  private current = 0;
  /** The members once all requests have succeeded. Null before the first replacement. */
  private members: readonly string[] | null = null;

  constructor(
    private readonly kernel: Kernel,
    private readonly lifecycle: Lifecycle,
    private readonly sender: MessageSender,
    private readonly quorum: QuorumLog | null,
  ) {}

  get isBusy(): boolean {
    return this.current < this.requests.length;
  }

  /** @throws UsageError if the system cannot replace a member, or none of the spares is on standby */
  replace(member: Endpoint, spares: readonly Endpoint[], event: EventId): void {
    const { nodes, config, clientNames } = this.kernel;
    const problem = whyNotReplaceable(config.protocol);
    if (problem !== null) throw new UsageError('replace', problem);
    if (nodes.groups.count > 1 || clientNames.length === 0)
      throw new UsageError('replace', 'a replace fault needs a single group of nodes, and at least one client');
    const leaving = nodes.ids[member]!;
    const spare = spares.find((node) => nodes.status[node] === STATUS.unborn);
    if (spare === undefined)
      throw new UsageError('replace', `no spare is on standby to replace ${leaving}`, 'list the spare under `standby`');
    const joining = nodes.ids[spare]!;
    const before = this.members ?? nodes.members[spare]!.filter((id) => id !== joining);
    this.members = [...before.filter((id) => id !== leaving), joining];
    this.replacements.begun++;
    const wasBusy = this.isBusy;
    if ('changeMembers' in config.protocol.onRequest) {
      this.requests.push({ name: 'changeMembers', args: { voters: this.members }, removes: member });
    } else {
      this.requests.push({ name: 'addServer', args: { server: joining } });
      this.requests.push({ name: 'removeServer', args: { server: leaving }, removes: member });
    }
    this.lifecycle.join(spare, event);
    if (!wasBusy) this.send(this.current, 0, event);
  }

  /** Examines a reply that has reached a client's address. */
  receive(type: string, body: Plain, event: EventId): void {
    if (!this.isBusy || type !== 'reply:ok') return;
    const [sequence, index] = parseRef((body as { readonly ref: string }).ref);
    if (sequence !== OPERATOR_SEQUENCE || index !== this.current) return;
    const { removes } = this.requests[this.current++]!;
    if (removes !== undefined) {
      this.lifecycle.leave(removes, event);
      this.quorum?.update();
      this.replacements.completed++;
    }
    if (this.isBusy) this.send(this.current, 0, event);
  }

  private send(index: number, attempt: number, cause: EventId): void {
    if (index !== this.current) return;
    const { kernel } = this;
    const { nodes, clientNames } = kernel;
    const { name, args } = this.requests[index]!;
    const client = attempt % clientNames.length;
    const ref = formatRef(clientNames[client]!, OPERATOR_SEQUENCE, index);
    const type = kernel.types.prefixed(REQUEST_PREFIX, name);
    for (let node = 0; node < nodes.originals; node++) {
      if (!nodes.isUp(node)) continue;
      const taped = kernel.walker.tape?.length ?? NONE;
      const body = kernel.copy({ ref, name, args, session: null }, name, () => `the request ${name}`);
      this.sender.send(nodes.count + client, node, type, body, taped, ref.length, cause);
    }
    const retry = (event: EventId): void => this.send(index, attempt + 1, event);
    kernel.call(kernel.now + RETRY_INTERVAL, cause, CALL.systemActs, NONE, retry);
  }
}
