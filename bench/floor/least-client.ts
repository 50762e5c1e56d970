import { ms, seconds, type NodeId, type Session } from '../../engine/index.js';
import type { LeastCluster } from './least-cluster.js';

const THINK_MEAN = ms(50);
const ATTEMPT_TIMEOUT = ms(200);
const RETRY_PAUSE = ms(10);
const STOP = seconds(9);

export interface Request {
  /** Handlers only pass a reference on, so it can be an object that identifies the attempt. */
  readonly ref: { readonly client: LeastClient };
  readonly name: string;
  readonly args: object;
  readonly session: Session;
}

/** A client of `mixedWorkload`: it follows redirects, and retries each operation until it succeeds. */
export class LeastClient {
  private sequence = 0;
  private leader: NodeId | null = null;
  private open: Request | null = null;

  constructor(
    private readonly cluster: LeastCluster,
    private readonly name: string,
  ) {}

  think(): void {
    const { cluster } = this;
    if (cluster.now > STOP) return;
    const operation = { ...this.nextOperation(), session: { client: this.name, sequence: ++this.sequence } };
    cluster.scheduler.after(Math.round(-THINK_MEAN * Math.log(1 - cluster.unit())), () => this.ask(operation));
  }

  succeeded(ref: Request['ref'], leader: NodeId): void {
    if (this.open?.ref !== ref) return;
    this.open = null;
    this.leader = leader;
    this.cluster.served++;
    this.think();
  }

  retry(ref: Request['ref'], leader: NodeId | null): void {
    const { open } = this;
    if (open?.ref !== ref) return;
    this.open = null;
    this.leader = leader;
    this.cluster.scheduler.after(RETRY_PAUSE, () => this.ask(open));
  }

  private nextOperation(): Pick<Request, 'name' | 'args'> {
    const { cluster } = this;
    const key = ['x', 'y', 'z'][cluster.integer(0, 2)];
    const [kind, value] = [cluster.unit(), cluster.integer(1, 1_000_000)];
    if (kind < 0.5) return { name: 'read', args: { key } };
    return kind < 0.9 ? { name: 'write', args: { key, value } } : { name: 'cas', args: { key, from: null, to: value } };
  }

  private ask({ name, args, session }: Omit<Request, 'ref'>): void {
    const { cluster, leader } = this;
    const request = (this.open = { ref: { client: this }, name, args, session });
    const node = leader === null ? cluster.nodes[cluster.integer(0, cluster.nodes.length - 1)]! : cluster.node(leader);
    cluster.transmit(() => cluster.step(node, Reflect.get(cluster.protocol.onRequest, name), request));
    cluster.scheduler.after(ATTEMPT_TIMEOUT, () => this.retry(request.ref, null));
  }
}
