import type { SimulationConfig } from '../config.js';
import { protocolsOf } from '../layout/parts-of.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import type { FieldContext } from './fault-kind.js';
import { kindOf, needsDisks, type Fault } from './fault.js';

/** A field that a fault accepts, and that has no effect on it. */
export interface IgnoredField {
  /** The field's name, such as `for` or `rule.duplicate`. */
  readonly field: string;
  readonly reason: string;
}

/** The fields that a scenario and a simulation's configuration have in common. */
type Configured = Pick<SimulationConfig, 'protocol'> & {
  readonly [Key in 'faults' | 'disk' | 'network']?: SimulationConfig[Key] | undefined;
};

export function fieldContextOf({ protocol, faults = [], disk, network }: Configured): FieldContext {
  const hasPrograms = nodeKindOf(protocol).boot !== undefined;
  const transports = protocolsOf(protocol).map(({ transport }) => network?.transport ?? transport);
  return {
    plan: faults,
    hasPrograms,
    hasDisks: disk !== undefined || faults.some(needsDisks),
    hasDatagrams: hasPrograms || transports.some((transport) => transport !== 'connection'),
    hasConnections: hasPrograms || transports.includes('connection'),
  };
}

/**
 * Returns the fields of a fault that change nothing in a run, or only `do` if the whole fault changes nothing.
 *
 * @param leftNothing true if a run has injected the fault, and no injection has left anything to undo
 */
export function ignoredFieldsOf(fault: Fault, context: FieldContext, leftNothing = false): IgnoredField[] {
  const kind = kindOf(fault);
  const { when, every, times, rolling } = fault;
  // With `rolling`, the duration also delays the next node's turn.
  const usesDuration = rolling !== undefined || kind.lasts?.(fault) === true || kind.usesDuration?.(fault) === true;
  const needlessDuration = leftNothing && rolling === undefined && (kind.nothingToUndo ?? false);
  const isTriggered = when !== undefined;
  const own = kind.ignores?.(fault, context);
  if (typeof own?.['do'] === 'string') return [{ field: 'do', reason: own['do'] }];
  const reasons: Readonly<Record<string, string | false>> = {
    for: usesDuration ? needlessDuration : `this ${fault.do} takes no time`,
    at: isTriggered && 'the trigger decides the time; to ignore earlier events, set when.from',
    every: isTriggered
      ? 'a triggered fault is repeated on each matching event'
      : every === 0 && times === undefined && 'an interval of 0 needs "times"',
    ...own,
  };
  const ignored: IgnoredField[] = [];
  for (const field in reasons) {
    const reason = reasons[field]!;
    if (reason !== false && valueAt(fault, field) !== undefined) ignored.push({ field, reason });
  }
  return ignored;
}

function valueAt(fault: Fault, field: string): unknown {
  if (!field.includes('.')) return fault[field as keyof Fault];
  return field.split('.').reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], fault);
}
