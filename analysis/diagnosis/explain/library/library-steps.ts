import { append } from '../../../../base/maps.js';
import { formatPlain } from '../../../../engine/content/format-plain.js';
import { plainEquals } from '../../../../engine/content/plain.js';
import type { Micros, Plain, Role, TraceEvent, TraceLog } from '../../../../engine/index.js';
import { APPLIED_MARK, type AppliedCommand } from '../../../../engine/programs/applied-commands.js';

/** The timers that continue an earlier step: after a file call, an immediate, or the preemption of a goroutine. */
const COMPLETIONS: ReadonlySet<string | undefined> = new Set(['io', 'setImmediate', 'preempted']);

/** The step in which a node became the leader, and the steps that led there. */
export interface Election {
  readonly won: TraceEvent;
  readonly term: Role['term'];
  /** The winner's last change of role or term before that. */
  readonly candidacy: TraceEvent | undefined;
  /** The deliveries since then that have the same type as the one that won, which is the last of them. */
  readonly votes: readonly TraceEvent[];
}

/** The application of a command by one node. */
export interface Commit {
  readonly step: TraceEvent;
  /** Later than the step if a file call or a preemption came in between. */
  readonly time: Micros;
  readonly command: Plain;
}

/** The steps of a run as a library sees them: the completion of a file call belongs to the step that made the call. */
export class LibrarySteps {
  /** The steps, without the folded completions. */
  readonly all: readonly TraceEvent[];
  readonly nodeCount: number;
  readonly roleChanges: TraceEvent[] = [];
  readonly elections: Election[] = [];
  /** The applications of each index, in order of time. */
  readonly applications = new Map<number, Commit[]>();
  private readonly owners = new Map<number, TraceEvent>();
  private readonly completions = new Map<number, TraceEvent[]>();
  private readonly marking = new Set<number>();
  private readonly sends: ReadonlyMap<number, readonly TraceEvent[]>;

  /** @param last the id of the event in which the failure showed */
  constructor(
    readonly trace: TraceLog,
    readonly last: number,
  ) {
    const steps = [...trace.events(['start', 'deliver', 'timer', 'connection'])].filter(({ id }) => id <= last);
    for (const step of steps) {
      const owner = isCompletion(step) ? this.ownerOf(step.cause) : step;
      this.owners.set(step.id, owner);
      if (owner !== step) append(this.completions, owner.id, step);
    }
    this.nodeCount = new Set(steps.flatMap(({ kind, node }) => (kind === 'start' ? node : []))).size;
    this.all = steps.filter((step) => !isCompletion(step));
    this.sends = Map.groupBy([...trace.events(['send'])], ({ cause }) => cause);
    this.findElections(steps);
    for (const { name, body, cause, time } of trace.events(['mark'])) {
      if (name !== APPLIED_MARK) this.marking.add(this.ownerOf(cause).id);
      if (name !== APPLIED_MARK || cause > last) continue;
      const { index = 0, command } = (body ?? {}) as Partial<AppliedCommand>;
      append(this.applications, index, { step: this.ownerOf(cause), time, command });
    }
  }

  /** Returns the first applications of two different commands at one index, if there are any. */
  conflict(): readonly [Commit, Commit] | undefined {
    for (const commits of this.applications.values()) {
      const first = commits[0]!;
      const other = commits.find(({ command }) => !plainEquals(command, first.command));
      if (other !== undefined) return [first, other];
    }
    return undefined;
  }

  messageOf(delivery: TraceEvent): unknown {
    return this.trace.event(delivery.cause).body;
  }

  ownerOf(id: number): TraceEvent {
    return this.owners.get(id) ?? this.trace.event(id);
  }

  /** Returns a step, followed by the completions that fold into it. */
  partsOf(step: TraceEvent): readonly TraceEvent[] {
    return [step, ...(this.completions.get(step.id) ?? [])];
  }

  /** True if a step has recorded a mark, other than that of an applied command. */
  hasOwnMark({ id }: TraceEvent): boolean {
    return this.marking.has(id);
  }

  sentBy({ id }: TraceEvent): readonly TraceEvent[] {
    return this.sends.get(id) ?? [];
  }

  /** Returns the step of a node that sent the message of a delivery. */
  senderOf({ kind, cause, name = '' }: TraceEvent): TraceEvent | undefined {
    if (kind !== 'deliver' || name.startsWith('request:')) return undefined;
    return this.owners.get(this.trace.event(cause).cause);
  }

  /** True if two delivered messages are equal but for their senders, as two granted votes are, and a refusal is not. */
  agreesWith(first: TraceEvent, second: TraceEvent): boolean {
    const contentOf = (step: TraceEvent): string =>
      formatPlain({ ...(this.messageOf(step) as object), $envelope: null }, Infinity).replaceAll(step.peer!, '');
    return contentOf(first) === contentOf(second);
  }

  /** True if two delivered messages have the same flags. Two promises may report different values, but neither refuses. */
  hasSameFlags(first: TraceEvent, second: TraceEvent): boolean {
    const flagsOf = (step: TraceEvent): string[] =>
      Object.entries(this.messageOf(step) ?? {}).flatMap(([key, value]) => (value === true ? key : []));
    return plainEquals(flagsOf(first), flagsOf(second));
  }

  /** Returns a step, and up to `count` steps whose messages led to it. */
  withCauses(step: TraceEvent | undefined, count: number): TraceEvent[] {
    return step === undefined || count < 0 ? [] : [step, ...this.withCauses(this.senderOf(step), count - 1)];
  }

  /** True if a step has changed the exposed state, or has written to storage. */
  hasEffect(step: TraceEvent): boolean {
    return this.partsOf(step).some(({ changes, statements }) => changes ?? statements);
  }

  /**
   * The third rule of a story: returns a step, and the steps whose messages led to it. A library cannot be run again on
   * an edited message, so the contents of a message are taken to matter if its step has an effect.
   */
  withSenders(step: TraceEvent): TraceEvent[] {
    const sender = this.hasEffect(step) || step.id === this.ownerOf(this.last).id ? this.senderOf(step) : undefined;
    return sender === undefined ? [step] : [step, ...this.withSenders(sender)];
  }

  private findElections(steps: readonly TraceEvent[]): void {
    const roles = new Map<string | null, Role>();
    for (const { id, node, role } of steps) {
      const before = roles.get(node);
      if (role === undefined || (role.name === before?.name && role.term === before.term)) continue;
      roles.set(node, role);
      const step = this.ownerOf(id);
      if (role.name.toLowerCase() === 'leader') {
        const candidacy = this.roleChanges.findLast((change) => change.node === node);
        const since = this.all.filter((other) => other.id > (candidacy?.id ?? 0) && other.id <= step.id);
        const votes = since.filter(
          (other) => other.kind === 'deliver' && other.node === node && other.name === step.name,
        );
        this.elections.push({ won: step, term: role.term, candidacy, votes });
      }
      this.roleChanges.push(step);
    }
  }
}

function isCompletion({ kind, name, cause }: TraceEvent): boolean {
  return kind === 'timer' && cause > 0 && COMPLETIONS.has(name);
}
