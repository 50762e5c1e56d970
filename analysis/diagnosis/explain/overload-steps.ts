import type { Micros, TraceEvent } from '../../../engine/index.js';
import { partOfNode } from '../../../engine/layout/parts-of.js';
import { TIMEOUT_PREFIX } from '../../../engine/protocol/runtime.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { loadChangesInWords } from './load-in-words.js';
import { markInWords } from '../event-in-words.js';
import { linkOf, Narrator, type ChainLink } from './narrator.js';
import { isOutage, overloadOf } from './unrecovered.js';

const FAULT_EVENTS_MAX = 4;
const SYMPTOMS_MAX = 7;
/** A kind of mark or timeout is a symptom if it has become this many times as frequent. */
const RISE_MIN = 5;

/**
 * Returns the key steps of an outage that an overload sustains, or null for any other failure. No single value is
 * wrong in such a run, so tracing data finds nothing. The steps are the trigger, the start of the queue, and the first
 * occurrence of each symptom, such as a timeout or a retry.
 */
export function overloadSteps(run: ScenarioRun): ChainLink[] | null {
  const overload = isOutage(run) ? overloadOf(run) : undefined;
  if (overload === undefined) return null;
  const { part, onset, message } = overload;
  const trace = run.result.trace!;
  const faults = [...trace.events(['fault'])].filter(({ name }) => name !== 'skipped');
  const trigger = faults.findLast(({ name, time }) => name === 'begin' && time < onset.to);
  const change = loadChangesInWords(run.scenario).findLast(({ time }) => time < onset.to);
  const starts = [trigger, change].flatMap((one) => one?.time ?? []);
  const since = starts.length === 0 ? onset.from : Math.min(...starts);
  const narrator = new Narrator(trace, new Set());
  const ofFaults = faults
    .filter(({ time }) => time >= since)
    .slice(0, FAULT_EVENTS_MAX)
    .flatMap(({ id }) => narrator.describe(id) ?? []);
  const deliveries = [...trace.events(['deliver'])];
  const afterChange = change && deliveries.find(({ time }) => time >= change.time);
  const ofChange = afterChange && linkOf({ event: afterChange.id, time: afterChange.time, at: [], did: change.says });
  const arrival = deliveries.find(
    (event) =>
      event.time >= Math.max(...starts, onset.from) &&
      event.name?.startsWith('request:') &&
      partOf(run, event) === part,
  );
  const ofQueue =
    arrival &&
    linkOf({ event: arrival.id, time: arrival.time, at: [], did: `a queue builds up and never drains; ${message}` });
  return [...ofFaults, ofChange, ofQueue, ...symptoms(run, since)]
    .filter((link) => link !== undefined)
    .sort((a, b) => a.event - b.event);
}

function symptoms(run: ScenarioRun, since: Micros): ChainLink[] {
  const { trace, virtualTime } = run.result;
  const events = [...trace!.events(['mark', 'timer'])].filter(
    (event) => partOf(run, event) !== undefined && (event.kind === 'mark' || event.name?.startsWith(TIMEOUT_PREFIX)),
  );
  return [...Map.groupBy(events, (event) => `${partOf(run, event)} ${event.name}`).values()]
    .map((all) => ({
      before: all.filter(({ time }) => time < since).length,
      after: all.filter(({ time }) => time >= since),
    }))
    .filter(
      ({ before, after }) => after.length > 1 && after.length * since >= RISE_MIN * before * (virtualTime - since),
    )
    .sort((a, b) => b.after.length - a.after.length)
    .slice(0, SYMPTOMS_MAX)
    .map(({ before, after }) => {
      const first = after[0]!;
      const isMark = first.kind === 'mark';
      const what = isMark
        ? markInWords(first)
        : `a call on the port ${first.name!.slice(TIMEOUT_PREFIX.length)} times out`;
      const did = `${what}; ${after.length} times from here on, ${before === 0 ? 'never' : before} before`;
      return linkOf({ event: isMark ? first.cause : first.id, time: first.time, at: [first.node!], did });
    });
}

function partOf({ scenario }: ScenarioRun, { node }: TraceEvent): string | undefined {
  return partOfNode(scenario.protocol, node ?? '')?.name;
}
