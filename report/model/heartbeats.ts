import type { TraceEvent } from '../../engine/index.js';
import type { MessageLeg, Messages } from './messages.js';

/**
 * Messages that only say that a node is there: a timer sent them, no role changed and no mark was made in that step, and they changed
 * nothing durable at their receiver. Replies to them count, too, if they are as quiet. A run has thousands of these, and they hide the few
 * messages that matter.
 */
export class Heartbeats {
  private readonly known = new Map<MessageLeg, boolean>();

  constructor(
    private readonly events: readonly TraceEvent[],
    private readonly messages: Messages,
    private readonly isNode: (name: string) => boolean,
    private readonly positionOf: (id: number) => number | undefined,
  ) {}

  has(leg: MessageLeg): boolean {
    const known = this.known.get(leg);
    if (known !== undefined) return known;
    // For a reply to a reply to itself, which no run has.
    this.known.set(leg, false);
    const answer = this.isNode(leg.from) && this.isNode(leg.to) && this.wasRoutine(leg) && this.changedNothing(leg);
    this.known.set(leg, answer);
    return answer;
  }

  private wasRoutine({ sentAt }: MessageLeg): boolean {
    const cause = this.positionOf(this.events[sentAt]!.cause);
    const step = cause === undefined ? undefined : this.events[cause];
    if (cause === undefined || step === undefined || step.role !== undefined) return false;
    if (this.events.slice(cause + 1, sentAt).some(({ kind }) => kind === 'mark')) return false;
    if (step.kind === 'timer') return true;
    const answered = step.kind === 'deliver' ? this.messages.endedBy.get(cause) : undefined;
    return answered !== undefined && this.has(answered);
  }

  /** What was lost changed nothing either. */
  private changedNothing({ endedAt, outcome }: MessageLeg): boolean {
    if (outcome !== 'delivered') return true;
    const { role, changes } = this.events[endedAt]!;
    return role === undefined && (changes ?? []).every(({ path: [part] }) => part !== 'durable');
  }
}
