import type { Cluster, Machine } from '../../engine/programs/operating-system.js';
import type {
  BackOff,
  ChildCrash,
  FailedAssertion,
  GuessedRole,
  ServedError,
  UnseenValue,
  Wait,
} from '../../engine/programs/wait.js';
import { US_PER_MS, type Micros } from '../../engine/time.js';

const ASSERTIONS_MAX = 1000;
const SERVED_ERRORS_MAX = 1000;
const BACK_OFFS_MAX = 100;
const BACK_OFF_MIN: Micros = 1500 * US_PER_MS;
const EFFECT_INTERVAL_MIN: Micros = 10 * US_PER_MS;

interface TroubledHost {
  readonly name: string;
  readonly machine: Machine;
  readonly cluster: Cluster;
  readonly starts: number;
}

/** Keeps the parts of `ProgramTrouble` that must outlive the processes of a host. */
export class TroubleLog {
  readonly assertions: FailedAssertion[] = [];
  hasAssertions = false;
  readonly servedErrors: ServedError[] = [];
  /** The first uncaught error or, if there is none, the first failing status. */
  childCrash: ChildCrash | undefined;
  guessedRole: GuessedRole | undefined;
  readonly unseenValues: UnseenValue[] = [];
  /** The latest long waits of the host's connections. */
  readonly backOffs: BackOff[] = [];
  readonly faultEffects: Micros[] = [];
  /** The functions that list work which a process has left unfinished at its exit. */
  readonly waitSources: (() => readonly Wait[])[] = [];
  /** The host's number of starts when a sync last failed. */
  private failedSyncStart: number | undefined;

  constructor(private readonly host: TroubledHost) {}

  /** True if a sync has failed since the node last started. To exit is then the right thing for a program to do. */
  get hasFailedSync(): boolean {
    return this.failedSyncStart === this.host.starts;
  }

  /** Records that a program has received `EIO` from a sync. */
  noteFailedSync(file: string): void {
    this.failedSyncStart = this.host.starts;
    this.noteFaultEffect();
    this.host.machine.mark('fsync-failed', { file });
  }

  noteAssertion(assertion: Omit<FailedAssertion, 'node' | 'time'>): void {
    const { name, cluster } = this.host;
    if (this.assertions.length < ASSERTIONS_MAX)
      this.assertions.push({ ...assertion, node: name, time: cluster.now() });
  }

  noteServedError(error: Omit<ServedError, 'node' | 'time'>): void {
    const { name, cluster } = this.host;
    if (this.servedErrors.length < SERVED_ERRORS_MAX)
      this.servedErrors.push({ ...error, node: name, time: cluster.now() });
  }

  noteChildCrash(message: string, stack: ChildCrash['stack'] = [], subject = 'a child process'): void {
    if (this.hasFailedSync || this.childCrash?.isThrown === true) return;
    this.childCrash = { node: this.host.name, subject, message, stack, time: this.host.cluster.now(), isThrown: true };
  }

  noteFailingStatus(message: string): void {
    if (this.hasFailedSync) return;
    const { name: node, cluster } = this.host;
    this.childCrash ??= { node, subject: 'a child process', message, stack: [], time: cluster.now(), isThrown: false };
  }

  /** Records a wait before a retransmission, unless it is short. The caller shortens the record if the wait ends early. */
  noteBackOff(peer: string, delay: Micros): BackOff | undefined {
    if (delay < BACK_OFF_MIN) return undefined;
    const since = this.host.cluster.now();
    const backOff = { node: this.host.name, peer, since, until: since + delay };
    if (this.backOffs.push(backOff) > BACK_OFFS_MAX) this.backOffs.shift();
    return backOff;
  }

  noteFaultEffect(): void {
    const now = this.host.cluster.now();
    if (now - (this.faultEffects.at(-1) ?? -Infinity) >= EFFECT_INTERVAL_MIN) this.faultEffects.push(now);
  }
}
