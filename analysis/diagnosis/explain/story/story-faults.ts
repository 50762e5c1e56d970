import { formatSeconds } from '../../../../base/format-time.js';
import { getOrInsert } from '../../../../base/maps.js';
import { counted } from '../../../../checkers/values.js';
import { kindOf } from '../../../../engine/faults/fault.js';
import { UNNAMED_PARTITION } from '../../../../engine/faults/kinds/partition.js';
import type { FaultNote, Micros, TraceEvent, TraceLog } from '../../../../engine/index.js';
import { faultNoteOf } from '../../../../engine/faults/fault-note.js';
import { RECEIVER_DOWN } from '../../../../engine/trace/record.js';
import { median } from '../../../../harness/statistics.js';
import { roughly } from '../../../../harness/wording/warning-text.js';
import { LATE_FACTOR, linkOf, type ChainLink } from '../narrator.js';
import { faultEventInWords } from '../partition-in-words.js';
import { actionInWords } from '../plan-in-words.js';
import { isSocketPacket, segmentKey } from '../programs/packet-in-words.js';
import type { Step } from '../record/run-record.js';
import { crashInWords } from './crash-in-words.js';

/** A minimized run rarely has more faults. Beyond this number, those that concern the story are preferred. */
export const FAULTS_MAX = 8;
/** The number of crashes on one line whose losses are described. */
const CRASHES_MAX = 3;

/** A message that was lost or late, with the event of its loss or arrival. */
interface Victim {
  readonly send: TraceEvent;
  readonly fate: TraceEvent;
}

interface InjectedFault {
  readonly begin: TraceEvent;
  readonly note: FaultNote;
  readonly endsAt: Micros | undefined;
  readonly victims: readonly Victim[];
}

/** For each kind of fault that acts on messages, whether it can be the reason for a victim's fate. */
const AFFECTS: Readonly<Record<string, (note: FaultNote, victim: Victim) => boolean>> = {
  partition: (note, { send, fate }) => fate.why === (note.name ?? UNNAMED_PARTITION) && separates(note, send),
  link: (note, victim) => canCause(note, victim) && isOnLink(note, victim.send),
  crash: ({ nodes }, { send, fate }) => fate.why === RECEIVER_DOWN && nodes.includes(send.peer!),
  reset: (_, { fate }) => fate.why === 'connection reset',
  pause: ({ nodes }, { send, fate }) => fate.kind === 'deliver' && nodes.includes(send.peer!),
};

/** The faults of a run, each with the messages that it lost or delayed. */
export class StoryFaults {
  private readonly faults: readonly InjectedFault[];
  private readonly victims: readonly Victim[];
  /** A story is laid out many times, and describing a crash takes a pass over the trace. */
  private readonly losses = new Map<string, string[]>();

  /**
   * @param last the id of the last event that can have caused the failure
   * @param isWanted false for a fault that the caller describes itself
   */
  constructor(
    private readonly trace: TraceLog,
    last: number,
    isWanted: (note: FaultNote) => boolean = () => true,
  ) {
    const events = [...trace.events(['fault'])];
    const ends = new Map(events.filter(({ name }) => name === 'end').map((end) => [faultNoteOf(end).fault, end.time]));
    const heals = events.flatMap((event) => {
      const { action } = faultNoteOf(event);
      return event.name === 'begin' && action?.do === 'heal' ? { id: event.id, time: event.time, action } : [];
    });
    this.victims = victimsIn(trace, last);
    this.faults = events.flatMap((begin) => {
      const note = faultNoteOf(begin);
      if (begin.name !== 'begin' || begin.id > last || note.action === undefined || !isWanted(note)) return [];
      // A partition's own line says when it was healed.
      if (note.action.do === 'heal') return [];
      const healed = heals.find(({ id, action }) => id > begin.id && kindOf(action).undoes!(action, note.action!));
      const endsAt = [ends.get(note.fault), healed?.time].filter((time) => time !== undefined).sort((a, b) => a - b)[0];
      const affects = AFFECTS[note.action.do];
      // A link's latency is drawn when a message is sent.
      const needsLaterSend = note.action.do === 'link';
      const isDuring = ({ send, fate }: Victim): boolean =>
        (!needsLaterSend || fate.kind === 'drop' || send.time >= begin.time) &&
        fate.time >= begin.time &&
        (fate.kind === 'drop' ? fate : send).time <= (endsAt ?? Infinity);
      return { begin, note, endsAt, victims: this.victims.filter((one) => isDuring(one) && affects?.(note, one)) };
    });
  }

  /**
   * @param steps the other links of the story. A fault names one of their messages if it can.
   * @param recorded the steps of the run, which show what a crash has lost
   */
  links(steps: readonly ChainLink[], recorded: readonly Step[] = [], faultsMax = FAULTS_MAX): ChainLink[] {
    const { trace, faults } = this;
    const inStory = new Set(steps.flatMap(({ event }) => [event, trace.event(event).cause]));
    const nodes = new Set(steps.flatMap(({ at }) => at));
    const concern = ({ victims, note }: InjectedFault): number => {
      const isKey = note.action?.do === 'reconfigure' || victims.some(({ send }) => inStory.has(send.id));
      return isKey ? 2 : Number(note.nodes.some((node) => nodes.has(node)));
    };
    // A fault that fires again before the next step of the story shares a line with its first firing.
    const stepsBefore = ({ begin }: InjectedFault): number => steps.filter(({ event }) => event < begin.id).length;
    const series = [...Map.groupBy(faults, (fault) => `${stepsBefore(fault)} ${fault.begin.why}`).values()];
    const rank = (same: readonly InjectedFault[]): number => Math.max(...same.map(concern));
    const shown = series
      .toReversed()
      .sort((a, b) => rank(b) - rank(a))
      .slice(0, faultsMax);
    const links = shown.map((same) => {
      const { id: event, time } = same[0]!.begin;
      const victims = [...new Set(same.flatMap((fault) => fault.victims))];
      // The next line may be the lost message itself.
      const [next] = steps.filter((step) => step.event > event).sort((a, b) => a.event - b.event);
      const isShown = victims.some(({ send }) => send.id === next?.event);
      const did = [
        faultText(same),
        ...getOrInsert(this.losses, `${event} ${same.length}`, () => lostWrites(same, recorded, trace)),
        ...(isShown ? [] : victimText(victims, inStory)),
      ].join('; ');
      return linkOf({ event, time, at: [], did });
    });
    return [...links, ...summaryLink(series.filter((same) => !shown.includes(same)).flat())];
  }

  /** Returns the sends of the messages that were lost at random or by an intervention, and so belong to no fault. */
  strayLosses(): TraceEvent[] {
    const explained = new Set(this.faults.flatMap(({ victims }) => victims));
    return this.victims
      .filter((one) => one.fate.why?.startsWith('lost') && !explained.has(one))
      .map(({ send }) => send);
  }
}

/** The crash and the restart of each node are listed, so the fault that caused them needs no entry. */
export function isCrashFault({ action, nodes }: FaultNote): boolean {
  return nodes.length > 0 && (action?.do === 'crash' || action?.do === 'restart');
}

/** A TCP segment counts once, however often it is retransmitted. */
function victimsIn(trace: TraceLog, last: number): Victim[] {
  const all = [...trace.events(['drop', 'deliver'])].map((fate) => ({ send: trace.event(fate.cause), fate }));
  const latencies = all.flatMap((one) => (one.fate.kind === 'deliver' && delayOf(one) > 0 ? delayOf(one) : []));
  const lateAfter = latencies.length === 0 ? Infinity : LATE_FACTOR * median(latencies);
  // A reset that keeps the bytes in flight drops the packet, and delivers a copy.
  const arrivalKey = ({ send, fate }: Victim): string => `${segmentKey(send) ?? send.id} ${fate.time}`;
  const arrivals = new Set(all.filter(({ fate }) => fate.kind === 'deliver').map(arrivalKey));
  const isLost = (one: Victim): boolean => one.fate.kind === 'drop' && !arrivals.has(arrivalKey(one));
  const victims = all.filter(
    (one) => one.send.id <= last && (one.fate.kind === 'drop' ? isLost(one) : delayOf(one) > lateAfter),
  );
  return [...Map.groupBy(victims, ({ send }) => segmentKey(send) ?? send.id).values()].map(([first]) => first!);
}

function delayOf({ send, fate }: Victim): Micros {
  return fate.time - send.time;
}

function separates({ action, nodes, groups = [] }: FaultNote, { node, peer }: TraceEvent): boolean {
  // A ring has one group for each node, with the neighbours of that node. They need not reach each other.
  const isRing = action?.do === 'partition' && 'ring' in action.shape;
  const own = groups.filter((group, i) => (isRing ? nodes[i] === node : group.includes(node!)));
  return !own.some((group) => group.includes(peer!));
}

/** Faults on links overlap, but one that only delays messages drops none, and one that only loses them delays none. */
function canCause({ action }: FaultNote, victim: Victim): boolean {
  if (action?.do !== 'link') return false;
  const { loss = 0, latency, bandwidth, hold } = action.rule;
  if (victim.fate.kind === 'drop') return victim.fate.why === 'lost' && loss > 0;
  if (latency === undefined) return (bandwidth ?? hold) !== undefined;
  return !('uniform' in latency) || delayOf(victim) <= latency.uniform[1];
}

function isOnLink({ action }: FaultNote, { node, peer, name, body }: TraceEvent): boolean {
  if (action?.do !== 'link') return false;
  const has = (end: unknown, member: unknown): boolean =>
    end === undefined || [end].flat().some((one) => one === member);
  const goes = (from: unknown, to: unknown): boolean => has(action.from, from) && has(action.to, to);
  // A packet can have several labels.
  const isOfType = isSocketPacket(body) || has(action.types, name);
  return isOfType && (goes(node, peer) || (action.bothWays === true && goes(peer, node)));
}

function faultText(same: readonly InjectedFault[]): string {
  const { begin, note, endsAt } = same.at(-1)!;
  const { action } = note;
  // The trace's sentence for a link does not have the latency.
  const what = action?.do === 'link' && action.rule.latency ? actionInWords(action) : faultEventInWords(begin);
  if (same.length > 1) return `${what}, ${same.length} times until ${formatSeconds(endsAt ?? begin.time)}`;
  // A fault that lasts one microsecond only aims at the messages of that instant.
  return endsAt === undefined || endsAt <= begin.time + 1 ? what : `${what} until ${formatSeconds(endsAt)}`;
}

function lostWrites(faults: readonly InjectedFault[], steps: readonly Step[], trace: TraceLog): string[] {
  const crashes = [...trace.events(['crash'])].filter(({ cause }) => faults.some(({ begin }) => begin.id === cause));
  const lossy = crashes.filter(({ body }) => typeof body === 'number' && body > 0);
  const texts = lossy.slice(-CRASHES_MAX).map((crash) => {
    const time = faults.length > 1 ? `at ${formatSeconds(crash.time)} ` : '';
    return `${time}${crashes.length > 1 ? `${crash.node} ` : ''}${crashInWords(crash, steps, trace)}`;
  });
  const others = lossy.length - texts.length;
  return others === 0 ? texts : [...texts, `unsynced writes are lost in ${others} more of these crashes`];
}

function victimText(victims: readonly Victim[], inStory: ReadonlySet<number>): string[] {
  const hasContent = ({ send: { background, body } }: Victim): boolean =>
    background !== true && (!isSocketPacket(body) || 'data' in (body as object));
  const victim = victims.find(({ send }) => inStory.has(send.id)) ?? victims.find(hasContent) ?? victims[0];
  if (victim === undefined) return [];
  const { name = '', node, peer } = victim.send;
  const message = `${name.replace(/^request:/, '')} ${node} → ${peer}`;
  const delay = roughly(delayOf(victim));
  const alike = victims.filter(({ fate }) => fate.kind === victim.fate.kind);
  const others = alike.length === 1 ? '' : ` and ${alike.length - 1} more`;
  return [victim.fate.kind === 'drop' ? `drops ${message}${others}` : `delays ${message} (by ${delay})${others}`];
}

function summaryLink(faults: readonly InjectedFault[]): ChainLink[] {
  if (faults.length === 0) return [];
  const kinds = Array.from(
    Map.groupBy(faults, ({ note }) => note.action!.do),
    ([kind, same]) => `${kind} ×${same.length}`,
  );
  const { id: event, time } = faults[0]!.begin;
  return [linkOf({ event, time, at: [], did: `${counted(faults.length, 'other fault')}: ${kinds.join(', ')}` })];
}
