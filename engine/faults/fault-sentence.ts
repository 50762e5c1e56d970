import type { Fault } from './fault.js';
import type { ScopedRule } from '../network/links.js';
import { formatDuration } from '../time.js';

/** Describes a fault on the given nodes, for the trace. The text is part of the digest, so it must not change. */
export function describeFault(fault: Fault, struck: readonly string[]): string {
  const names = struck.join(' ');
  switch (fault.do) {
    case 'crash':
      return `crash ${names}${fault.scope === undefined ? '' : ` (${fault.scope})`}${fault.disk === 'wiped' ? ', disk wiped' : ''}`;
    case 'clock':
      return `clock of ${names}${fault.driftPpm === undefined ? '' : ` drifts ${fault.driftPpm} ppm`}${
        fault.jump === undefined ? '' : ` jumps ${formatDuration(fault.jump)}`
      }`;
    case 'disk':
      return `disk of ${names} ${fault.how}${fault.noticed === false ? ' (unnoticed)' : ''}`;
    case 'upgrade':
      return `upgrade ${names}${fault.version === undefined ? '' : ` to ${fault.version}`}`;
    default:
      return `${fault.do} ${names}`;
  }
}

/** Describes a link rule. The text is part of the digest, so it must not change. */
export function describeLinkRule(rule: ScopedRule['rule']): string {
  const parts: string[] = [];
  if (rule.hold === true) parts.push('held');
  if (rule.loss !== undefined) parts.push(`loss ${percent(rule.loss)}`);
  if (rule.duplicate !== undefined) parts.push(`duplication ${percent(rule.duplicate)}`);
  if (rule.corrupt !== undefined) parts.push(`corruption ${percent(rule.corrupt)}`);
  if (rule.latency !== undefined) parts.push('other latency');
  if (rule.bandwidth !== undefined) parts.push(`${rule.bandwidth} B/s`);
  return parts.join(', ');
}

function percent(probability: number): string {
  return `${Math.round(probability * 1000) / 10} %`;
}
