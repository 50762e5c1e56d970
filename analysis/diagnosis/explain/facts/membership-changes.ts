import type { TraceEvent } from '../../../../engine/index.js';
import { configurationText } from '../../../../engine/protocol/configuration.js';
import { MEMBERSHIP_MARKS } from '../../../../engine/membership/membership-config.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { changesMembers } from '../../../../harness/liveness/membership-requests.js';
import { linkOf, type ChainLink } from '../narrator.js';
import type { RunRecord, Step } from '../record/run-record.js';
import type { ProvenFact } from './proven-fact.js';

/** A minimized run rarely needs more requests. */
const REQUESTS_MAX = 4;
/** With more different configurations, a line about them would fill the screen. */
const CONFIGURATIONS_MAX = 5;

/** Finds the steps that accepted a change of membership, and the one that gave the failing node its configuration. */
export function membershipChanges(record: RunRecord): ProvenFact[] {
  const accepted = acceptedChanges(record).slice(-REQUESTS_MAX);
  const events = [...accepted.map(({ event }) => event), ...lastAdoption(record)];
  return events.length === 0 ? [] : [{ witnesses: events.map((event) => ({ event })) }];
}

/** Returns a closing line with each running node's configuration, if they differ after a change. */
export function differingConfigurations(record: RunRecord): ChainLink[] {
  const { trace, failed } = record;
  const groups = Map.groupBy(failed.result.configurations ?? [], ([, configuration]) =>
    configurationText(configuration),
  );
  if (groups.size < 2 || groups.size > CONFIGURATIONS_MAX || acceptedChanges(record).length === 0) return [];
  const parts = Array.from(groups, ([text, holders]) => {
    const names = holders.map(([node]) => node);
    return `${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} ${text}`;
  });
  const { id: event, time } = trace.event(trace.length);
  return [linkOf({ event, time, at: [], did: `in the end, ${parts.join('; ')}` })];
}

function acceptedChanges({ steps, failed: { scenario } }: RunRecord): Step[] {
  const isChange = ({ name = '' }: TraceEvent): boolean =>
    name.startsWith(REQUEST_PREFIX) && changesMembers(scenario, name.slice(REQUEST_PREFIX.length));
  const isRefusal = ({ name }: TraceEvent): boolean => name === 'reply:redirect' || name === 'reply:fail';
  return steps.filter(({ event, sends }) => isChange(event) && !sends.some(isRefusal));
}

function lastAdoption({ trace, last, failed }: RunRecord): TraceEvent[] {
  const { node } = failed.violations[0]!;
  const mark = [...trace.events(['mark'])].findLast(
    (event) => event.name === MEMBERSHIP_MARKS.adopted && event.node === node && event.cause <= last && event.time > 0,
  );
  return mark === undefined ? [] : [trace.event(mark.cause)];
}
