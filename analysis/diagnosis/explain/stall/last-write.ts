import { formatSeconds } from '../../../../base/format-time.js';
import { isObject } from '../../../../base/objects.js';
import type { TraceEvent } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import type { SourcePosition } from '../data-flow/source-position.js';
import type { Path } from '../data-flow/state-reads.js';
import { lossInWords, occasionOf } from '../../event-in-words.js';
import { type ProvenFact } from '../facts/proven-fact.js';
import type { Step } from '../record/run-record.js';
import { isIdle, isReply } from './behaviour.js';
import { changesField, fieldName, shownValue } from './state-fields.js';
import { steadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

/** The step since which a field has had its value. */
export interface LastWrite {
  readonly step: Step;
  /** The write as a clause, such as `sets leader`. */
  readonly did: string;
  readonly position: SourcePosition | undefined;
  readonly path?: Path;
}

export function fieldWrite(step: Step, path: Path, { record }: SteadyPeriod): LastWrite {
  // A library's line is known only for a whole step, and a restart usually resets a field without any statement.
  const hasLine = record.log === undefined && step.event.kind !== 'start';
  const position = hasLine ? record.lineOf(step.event.id, { writes: path }) : undefined;
  const value = valueAt(step.state.after, path);
  const verb = step.event.kind === 'start' ? 'initializes' : 'sets';
  return {
    step,
    path,
    position,
    did: `${verb} ${fieldName(path)}${isObject(value) ? '' : ` to ${shownValue(value)}`}`,
  };
}

/** Says since when a field has had its value, and which loss or crash followed. */
export function sinceFact(write: LastWrite, period: SteadyPeriod): ProvenFact {
  const { step, did, position, path } = write;
  const { event } = step;
  const mishap = event.kind === 'start' ? undefined : (lossAfter(write, period) ?? crashAfter(step, period));
  const sequel = mishap === undefined ? '' : `; at ${formatSeconds(mishap.time)} ${mishapText(mishap, period)}`;
  const says = `${formatSeconds(event.time)}, when ${occasionOf(event)} and ${did}${sequel}`;
  // The write is often right in itself, and follows a step that has failed to prepare for it.
  const previous = period.historyOf(event.node).findLast((other) => other.event.id < event.id);
  const isPrelude = previous?.received !== undefined && !isIdle(previous) && !period.isRoutine(previous);
  const others = [...(isPrelude ? [previous.event] : []), ...(mishap?.kind === 'drop' ? [mishap] : [])];
  return {
    steady: steadyFact('since', event, says, position),
    witnesses: [{ event, ...(path && { path }) }, ...others.map((other) => ({ event: other }))],
  };
}

/** Finds a lost message that the write has led to, or else one of a type that changes the field at other times. */
function lossAfter({ step, path }: LastWrite, period: SteadyPeriod): TraceEvent | undefined {
  const { node, id } = step.event;
  const { trace } = period.record;
  const own = period.consequencesOf(step).filter((send) => !isReply(send) && period.dropOf(send) !== undefined);
  const lost = own.find(({ peer }) => peer === period.subject.node || path?.includes(peer!) === true) ?? own[0];
  if (lost !== undefined || path === undefined) return lost && period.dropOf(lost);
  const earlier = period.historyOf(node).filter((other) => changesField(other, path));
  const types = new Set([...earlier, ...period.healthy.writersOf(path)].map(({ received }) => received?.name));
  types.delete(step.received?.name);
  return [...trace.events(['drop'])].find((drop) => {
    const { peer, name } = trace.event(drop.cause);
    return drop.id > id && peer === node && types.has(name);
  });
}

/** Finds the next crash of a node that took part in a step. */
function crashAfter({ event, sends }: Step, { record }: SteadyPeriod): TraceEvent | undefined {
  const involved = new Set([event.node, event.peer, ...sends.map(({ peer }) => peer)]);
  return [...record.trace.events(['crash'])].find(({ id, node }) => id > event.id && involved.has(node));
}

function mishapText(mishap: TraceEvent, { record }: SteadyPeriod): string {
  if (mishap.kind === 'crash') return `${mishap.node} crashes`;
  const { node, peer, name } = record.trace.event(mishap.cause);
  return `${node} → ${peer} ${name} is ${lossInWords(mishap)}`;
}
