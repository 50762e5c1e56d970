import { filledIn } from '../../../engine/operations/template.js';
import { keptInWords } from '../../../engine/faults/kinds/reset.js';
import type { FaultField } from '../../../engine/faults/fault-kind.js';
import { kindOf, repeatsUntilEnd } from '../../../engine/faults/fault.js';
import { ANY_MARK } from '../../../engine/faults/triggers.js';
import type {
  Distribution,
  Fault,
  HandAction,
  LinkRule,
  Micros,
  PartitionShape,
  Plain,
  ScriptedOperation,
  Trigger,
  NodeSelector,
} from '../../../engine/index.js';
import { ANY_SYSTEM_CALL } from '../../../engine/programs/system-calls.js';
import { meanOf } from '../../../engine/random/distribution-mean.js';
import type { DiskConfig } from '../../../engine/nodes/disk.js';
import type { NetworkConfig } from '../../../engine/config.js';
import type { RunPlan } from '../../../harness/index.js';
import { formatDuration, formatLongDuration } from '../../../engine/time.js';
import { ordinal } from '../repro/choice-meaning.js';
import { groupsInWords } from './partition-in-words.js';
import { rangeInWords } from '../../../engine/random/range-in-words.js';
import { argumentsInWords, inWords, valueInWords } from './words.js';

/** Describes a fault in a plan: `RequestVote from n5: latency 100 ms, at 1.2 s`. */
export function faultInWords(fault: Fault): string {
  const { at = 0, when, after = 0, times = 1, every, rolling } = fault;
  const later = after === 0 ? '' : `${formatDuration(after)} `;
  const relation = after > 0 ? 'after' : when?.systemCall === undefined ? 'on' : 'at';
  const begins = when === undefined ? timeInWords(at) : `${later}${relation} ${triggerInWords(when)}`;
  const interval = every === undefined ? '' : `, every ${formatDuration(every)}`;
  const limited = times === 1 ? '' : `, up to ${times} times${interval}`;
  const again = repeatsUntilEnd(fault) ? interval : limited;
  const turns = rolling === undefined ? '' : `, one node at a time, ${formatDuration(rolling)} apart`;
  return `${happeningInWords(fault)}, ${begins}${lengthInWords(fault)}${turns}${again}`;
}

/** An intervention that loses, duplicates or delays one message, with its time. */
export type MessageFault = Extract<HandAction, { readonly do: 'lose' | 'double' | 'delay' | 'lie' }> & {
  readonly at: Micros;
};

export function messageFaultInWords(fault: MessageFault): string {
  const what = { lose: 'lost', double: 'duplicated', delay: 'delayed', lie: 'a lie' }[fault.do];
  return `${fault.message} is ${what}, ${timeInWords(fault.at)}`;
}

/** Describes a fault without its start time: `RequestVote from n5: latency 100 ms`. */
export function actionInWords(fault: Fault): string {
  return happeningInWords(fault) + lengthInWords(fault);
}

function lengthInWords({ for: lasts }: Fault): string {
  // A fault that lasts one microsecond exists only to target the messages sent at that instant, so omit its duration.
  return lasts === undefined || lasts === 1 ? '' : ` for ${formatLongDuration(lasts)}`;
}

/** A script may have variables, which get their values only when the request is sent. */
const VARIABLES = new Map([
  ['$key', '<one of the keys>'],
  ['$unique', '<a new value>'],
  ['$seen', '<the value last seen>'],
]);

export function operationInWords({ client, request, args, session, target, at }: ScriptedOperation): string {
  const shown = filledIn(args, (variable) => VARIABLES.get(variable) ?? variable);
  const what = `${request} ${argumentsInWords(shown)}`.trimEnd();
  const asked = target === undefined ? '' : ` to ${[target].flat().join(', then ')}`;
  return `${client}${session === undefined ? '' : "'s session"} sends ${what}${asked}, ${timeInWords(at)}`;
}

/** Describes a trigger: `the 2nd truncated-log of n1`, `the first delivery of Prepare at n2`. */
function triggerInWords(when: Trigger): string {
  const { mark, sent, delivered, systemCall, file, afterMark, node, nth = 1, from = 0 } = when;
  const call = systemCall && (systemCall === ANY_SYSTEM_CALL ? 'system call' : `${systemCall} call`);
  const own = call ?? (mark === ANY_MARK ? 'mark' : mark);
  const event = own ?? (sent === undefined ? `delivery of ${delivered}` : `send of ${sent}`);
  const where = node === undefined ? '' : ` ${own === undefined ? 'at' : 'of'} ${selectorInWords(node)}`;
  const since = from === 0 ? '' : ` since ${formatDuration(from)}`;
  return `the ${nth === 1 ? 'first' : ordinal(String(nth))} ${event}${where}${[file && ` on ${file}`, afterMark && ` after ${afterMark}`].join('')}${since}`;
}

/**
 * Describes clock errors: `clocks: lock runs 10 % fast, a runs 10 % slow`. Returns an empty string if all clocks are
 * exact.
 */
export function clocksInWords(clocks: RunPlan['clocks']): string {
  const { offsetMax = 50_000, driftPpmMax = 50, perNode = {}, resetOnRestart = false } = clocks ?? {};
  const most = [
    offsetMax === 0 ? [] : `offsets of up to ${formatDuration(offsetMax)}`,
    driftPpmMax === 0 ? [] : `drift of up to ${speedInWords(driftPpmMax)}`,
  ].flat();
  const own = Object.entries(perNode).map(([name, { driftPpm = 0, offset = 0 }]) => {
    const speed = driftPpm === 0 ? [] : `runs ${speedInWords(Math.abs(driftPpm))} ${driftPpm > 0 ? 'fast' : 'slow'}`;
    const ahead = offset === 0 ? [] : `is ${formatDuration(Math.abs(offset))} ${offset > 0 ? 'ahead' : 'behind'}`;
    return [speed, ahead].flat().length === 0 ? [] : `${name} ${[speed, ahead].flat().join(' and ')}`;
  });
  const all = [
    ...(own.flat().length > 0 ? own.flat() : most),
    ...(resetOnRestart ? ['the monotonic clock starts anew at each restart'] : []),
  ];
  return all.length === 0 ? '' : `clocks: ${all.join(', ')}`;
}

function speedInWords(ppm: number): string {
  return ppm < 1_000 ? `${ppm} ppm` : `${ppm / 10_000} %`;
}

export function networkInWords({ links, transport, retransmit, notice, ...rule }: NetworkConfig): string {
  const times = { retransmit: retransmit && formatDuration(retransmit), notice: notice && formatDuration(notice) };
  return inWords(`network: ${ruleInWords(rule)}`.trimEnd(), { links, transport, ...times } as unknown as Plain);
}

export function diskInWords({ syncLatency, torn, reorder, lyingSync, ...rest }: DiskConfig): string {
  const parts = [
    syncLatency === undefined ? 'a crash loses unsynced writes' : `a sync takes ${durationsInWords(syncLatency)}`,
    ...(torn === undefined || torn === 0 ? [] : [`${shareInWords(torn)} of crashes that lose a write leave it torn`]),
    ...(reorder === undefined || reorder === 0 ? [] : [`${shareInWords(reorder)} of crashes reorder unsynced writes`]),
    ...(lyingSync === undefined || lyingSync === 0
      ? []
      : [`${shareInWords(lyingSync)} of syncs falsely report success`]),
  ];
  return inWords(`disks: ${parts.join(', ')}`, rest);
}

/** Describes a distribution by its range, or by its mean if it is unbounded. */
export function durationsInWords(durations: Distribution): string {
  const range = rangeInWords(durations);
  if (range !== undefined) return range;
  const mean = meanOf(durations);
  return mean === null ? 'a random time' : `${formatDuration(Math.round(mean))} on average`;
}

function shareInWords(share: number): string {
  return `${Math.round(share * 1_000) / 10} %`;
}

function timeInWords(at: Micros): string {
  return at === 0 ? 'at 0 s' : `at ${formatDuration(at)}`;
}

function happeningInWords(fault: Fault): string {
  switch (fault.do) {
    case 'partition':
      return `partition ${shapeInWords(fault.shape)}`;
    case 'heal':
      return 'partitions heal';
    case 'link':
      return `${fault.types?.join(', ') ?? 'messages'}${routeInWords(fault)}${fault.bothWays === true ? ' and back' : ''}: ${ruleInWords(fault.rule)}`;
    case 'reset':
      return `reset a connection${routeInWords(fault)}${keptInWords(fault.keep)}`;
    case 'withhold':
      return `withhold the bytes on a connection${routeInWords(fault)}`;
    default: {
      const { fields } = kindOf(fault);
      const own = Object.entries(fault).filter(([name]) => name in fields);
      const shown = own.map(([name, value]) => [name, fieldInWords(fields[name]!, value)] as const);
      const nodes = 'target' in fault ? ` ${selectorInWords(fault.target)}` : '';
      return inWords(fault.do + nodes, Object.fromEntries(shown));
    }
  }
}

function routeInWords({ from, to }: { readonly from?: NodeSelector; readonly to?: NodeSelector }): string {
  return (from ? ` from ${selectorInWords(from)}` : '') + (to ? ` to ${selectorInWords(to)}` : '');
}

function fieldInWords({ type }: FaultField, value: unknown): Plain {
  if (type === 'distribution') return durationsInWords(value as Distribution);
  if (type === 'selector') return selectorInWords(value as NodeSelector);
  if (type === 'duration') return formatDuration(value as Micros);
  if (type !== 'signedDuration') return value as Plain;
  return `${formatDuration(Math.abs(value as Micros))} ${(value as Micros) < 0 ? 'back' : 'ahead'}`;
}

function shapeInWords(shape: PartitionShape): string {
  if ('groups' in shape) return groupsInWords(shape.groups.map(membersInWords));
  if ('from' in shape) return `from ${selectorInWords(shape.from)} to ${selectorInWords(shape.to)}`;
  if ('isolate' in shape) return `that isolates ${selectorInWords(shape.isolate)}`;
  if ('ring' in shape) return 'into a ring in which each node reaches a different majority';
  if ('chain' in shape) return 'into a chain in which each node reaches only its neighbours';
  if ('bridge' in shape) return `into halves, bridged by ${selectorInWords(shape.bridge)}`;
  if ('hub' in shape) return `that leaves only the links of ${selectorInWords(shape.hub)}`;
  if ('halves' in shape)
    return `into random halves${shape.with === undefined ? '' : `, with ${selectorInWords(shape.with)} in the larger`}`;
  if ('pendant' in shape)
    return `in which ${selectorInWords(shape.pendant.leader)} reaches only ${selectorInWords(shape.pendant.hub)}`;
  const { leader, hub } = shape.constrained;
  return `that isolates ${selectorInWords(leader)}, and lets the others reach only ${selectorInWords(hub)}`;
}

function membersInWords(group: NodeSelector, index: number): string[] {
  const members: readonly NodeSelector[] = Array.isArray(group) ? group : [group];
  // Two groups that each select `any 2 nodes` are not known to overlap, so keep their descriptions distinct.
  return members.map((one) =>
    typeof one === 'string' ? selectorInWords(one) : `${selectorInWords(one)} (${index + 1})`,
  );
}

export function selectorInWords(target: NodeSelector): string {
  if (typeof target === 'string') return target === 'subject' ? 'the triggering node' : target;
  if ('random' in target && target.of === undefined)
    return target.random === 1 ? 'any node' : `any ${target.random} nodes`;
  return Array.isArray(target) ? target.map(selectorInWords).join(' ') : byFields(target);
}

function byFields(value: object): string {
  return inWords('', value as unknown as Plain).trim();
}

function ruleInWords({ latency, ...rest }: LinkRule): string {
  const parts = Object.entries(rest).map(([name, value]) => {
    if (name === 'hold' && value === false) return 'not held';
    const share = typeof value === 'number' && value <= 1 ? shareInWords(value) : valueInWords(value);
    return value === true ? name : `${name} ${share}`;
  });
  return [...(latency === undefined ? [] : [`latency ${durationsInWords(latency)}`]), ...parts].join(', ');
}
