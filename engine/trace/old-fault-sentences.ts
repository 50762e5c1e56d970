import { isRecord } from '../../base/objects.js';
import type { Plain } from '../protocol/shape.js';
import type { TraceEvent } from './record.js';
import type { FaultDetails } from '../faults/fault.js';
import type { LinkRule } from '../network/links.js';
import type { PartitionShape } from '../network/partition.js';
import type { Distribution } from '../random/distribution.js';
import { parseDuration } from '../time.js';

/** Stands in for a distribution, which no sentence spells out. It has no range to show. */
const UNRECORDED = {} as Distribution;

/** Gives a fault event the `action` that it lacks in an early trace. Any other event stays as it is. */
export function withFaultAction(event: TraceEvent): TraceEvent {
  const { kind, name: phase, why = '' } = event;
  if (kind !== 'fault' || phase === 'skipped') return event;
  const body = isRecord(event.body) ? event.body : {};
  if ((body['action'] ?? body['manual']) !== undefined) return event;
  const name = typeof body['name'] === 'string' ? body['name'] : undefined;
  return { ...event, body: { ...body, ...parseOldSentence(why, name) } as Plain };
}

/**
 * Recovers a fault from its sentence, for traces that were written before fault events had an `action`. This is the
 * only code that may parse a fault's sentence. A new kind of fault needs no entry here.
 *
 * @param name the name of a partition, if the event has one
 */
function parseOldSentence(sentence: string, name?: string): { action?: FaultDetails; manual?: string } {
  const manual = /^by hand: (.*)/.exec(sentence)?.[1];
  if (manual !== undefined) return { manual };
  const action = actionOf(sentence, name);
  return action === null ? {} : { action };
}

function actionOf(sentence: string, name: string | undefined): FaultDetails | null {
  const part = (pattern: RegExp): string | undefined => pattern.exec(sentence)?.[1];
  const word = part(/^(\w+) /);
  switch (word) {
    case 'restart':
    case 'pause':
    case 'resume':
    case 'stop':
    case 'start':
      return { do: word };
    case 'crash': {
      const scope = part(/ \((process|machine)\)/) as 'process' | 'machine' | undefined;
      return { do: word, ...(sentence.endsWith(', disk wiped') && { disk: 'wiped' }), ...(scope && { scope }) };
    }
    case 'slow':
      return { do: word, processing: UNRECORDED };
    case 'upgrade': {
      const version = part(/ to (.+)/);
      return { do: word, ...(version && { version }) };
    }
    case 'clock': {
      const [drift, jump] = [part(/ drifts (\S+) ppm/), parseDuration(part(/ jumps (.+)/) ?? '')];
      return { do: word, ...(drift && { driftPpm: Number(drift) }), ...(jump !== undefined && { jump }) };
    }
    case 'disk': {
      const how = part(/ (\w+)(?: \(unnoticed\))?$/) as Extract<FaultDetails, { do: 'disk' }>['how'];
      return { do: word, how, ...(sentence.endsWith('(unnoticed)') && { noticed: false }) };
    }
    case 'all':
      return { do: 'heal' };
    case 'partition': {
      const healed = part(/^partition (.+) heals$/);
      if (healed !== undefined) return { do: 'heal', name: healed };
      return { do: word, shape: shapeOf(sentence), ...(name && { name }) };
    }
    case 'links':
      return linkOf(sentence);
    default:
      return null;
  }
}

function shapeOf(sentence: string): PartitionShape {
  if (sentence.startsWith('partition majorities ring')) return { ring: 'majorities' };
  const groups = [...sentence.matchAll(/\{([^{}]*)\}/g)].map(([, names]) => names!.split(' '));
  return sentence.endsWith('the way back open') ? { from: groups[0] ?? [], to: groups[1] ?? [] } : { groups };
}

function linkOf(sentence: string): FaultDetails | null {
  const match = /^links (?:all|\{(.*?)\}) ([→↔]) (?:all|\{(.*?)\})(?: \((.*?)\))?: (.*)$/.exec(sentence);
  if (match === null) return null;
  const [, from, arrow, to, types, effects] = match;
  return {
    do: 'link',
    ...(from && { from: from.split(' ') }),
    ...(to && { to: to.split(' ') }),
    ...(types && { types: types.split(', ') }),
    rule: Object.assign({}, ...effects!.split(', ').map(ruleOf)) as LinkRule,
    ...(arrow === '↔' && { bothWays: true }),
  };
}

function ruleOf(effect: string): LinkRule {
  const [first, second] = effect.split(' ');
  const probability = Number(second) / 100;
  if (first === 'loss') return { loss: probability };
  if (first === 'duplication') return { duplicate: probability };
  if (first === 'corruption') return { corrupt: probability };
  if (first === 'held') return { hold: true };
  if (second === 'latency') return { latency: UNRECORDED };
  return second === 'B/s' ? { bandwidth: Number(first) } : {};
}
