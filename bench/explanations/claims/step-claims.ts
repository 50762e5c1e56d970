import { formatSeconds } from '../../../base/format-time.js';
import { formatDuration, type TraceEvent } from '../../../engine/index.js';
import { valueAt } from '../../../engine/trace/changes.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { roughly } from '../../../harness/wording/warning-text.js';
import type { Claim } from './claim.js';

/** The clauses of key steps that all kinds of node share. */
export const OF_STEPS: readonly Claim[] = [
  { pattern: /: state unchanged/g, holds: (_, { changes }) => changes === undefined },
  { pattern: /[:;] sends ([\w-]+) to/g, holds: (reader, step, type) => reader.sends(step, type) },
  { pattern: /[:;] replies to /g, holds: (reader, step) => reader.sends(step, 'reply:ok') },
  {
    pattern: / (?:replies to|rejects|redirects|outcome of) ([\w-]+)'s ([\w-]+)/g,
    holds(reader, step, client, request) {
      const answered = reader.caused(step, 'send').map(({ body }) => valueAt(body, ['ref']));
      return [...reader.trace.events(['send'])].some(
        ({ node, name, body }) =>
          node === client && name === `request:${request}` && answered.includes(valueAt(body, ['ref'])),
      );
    },
  },
  {
    pattern: /[:;] (\S+) removed(?:;|$)/g,
    holds: (reader, step, field) =>
      reader.withCompletions(step).some((part) => reader.after(part, field) === undefined),
  },
  {
    pattern: /each node reaches only its (\d+) nearest neighbours/g,
    holds: (_, fault, count) =>
      faultNoteOf(fault).groups?.every(({ length }) => length === Number(count) + 1) ?? fault.name === 'end',
  },
  { pattern: /[:;] becomes (\w+)/g, holds: (_, { role }, name) => role?.name === name },
  { pattern: /[:;] redirects /g, holds: (reader, step) => reader.sends(step, 'reply:redirect') },
  {
    pattern: /[:;] (\w+): (\d+) → (\d+)(?:;|$)/g,
    // The trace does not have the state before a node's first start.
    holds: (reader, step, field, was, is) =>
      (step.why === 'first' || reader.before(step, field) === Number(was)) && reader.after(step, field) === Number(is),
  },
  {
    pattern: /, duplicate of ([\d.]+ s)/g,
    holds: (reader, step, time) =>
      reader.stepsAt(step.node, time).some(({ id, cause }) => id < step.id && cause === step.cause),
  },
  {
    pattern: /, lost(?: \(([^×,]*?)\))?(?:;|$| \()/g,
    holds: (reader, event, reason = 'lost') =>
      [event, ...reader.caused(event, 'drop')].some(({ why }) => why?.startsWith(reason)),
  },
  {
    // The trace cannot show the change, but it has the step that the message would have preceded.
    pattern: /(?:;|, still in flight when) \S+ uses its old .+? at ([\d.]+ s)/g,
    holds(reader, send, time) {
      const arrival = reader.caused(send, 'deliver')[0]?.id ?? Infinity;
      return reader.stepsAt(send.peer ?? null, time).some(({ id }) => id > send.id && id < arrival);
    },
  },
  {
    pattern: /, still in flight(?! when)/g,
    holds: (reader, send) => reader.caused(send, 'deliver').length + reader.caused(send, 'drop').length === 0,
  },
  {
    pattern: /; drops (\S+) (\S+) → (\S+)(?: and (\d+) more)?/g,
    holds(reader, fault, type, from, to, more = '0') {
      const { action } = faultNoteOf(fault);
      const drops = [...reader.trace.events(['drop'])].filter(({ time }) => time >= fault.time);
      const isNamed = ({ name = '', node, peer }: TraceEvent): boolean =>
        name.endsWith(type) && node === from && peer === to;
      const canDrop = action?.do !== 'link' || action.rule.loss !== undefined;
      return canDrop && drops.length > Number(more) && drops.some((drop) => isNamed(reader.causeOf(drop)));
    },
  },
  {
    pattern: /; delays /g,
    holds(_, fault) {
      const { action } = faultNoteOf(fault);
      return action?.do !== 'link' || Object.keys(action.rule).join() !== 'loss';
    },
  },
  {
    pattern: /^([^→]+) → (.+?) {2}.*\(×(\d+)(?: since ([\d.]+ s))?\)/g,
    holds(reader, event, senders, receivers, count, since) {
      const { name } = reader.sendOf(event);
      const routes = senders.split(', ').flatMap((from) => receivers.split(', ').map((to) => ({ from, to })));
      return routes.every(({ from, to }) => {
        const hasBegun = since === undefined || reader.stepsAt(to, since).some(({ peer }) => peer === from);
        return (hasBegun || routes.length > 1) && reader.messageCount(from, to, name) >= Number(count);
      });
    },
  },
  {
    pattern: /^[^→]+?: timer .*\(×(\d+) since ([\d.]+ s)\)/g,
    holds(reader, step, count, since) {
      const firings = reader.stepsOf(step.node).filter(({ kind, name }) => kind === 'timer' && name === step.name);
      const first = firings.findIndex(({ time }) => formatSeconds(time) === since);
      return first >= 0 && firings.length - first >= Number(count);
    },
  },
  {
    pattern: /, retry of ([\d.]+ s)/g,
    holds: (reader, step, time) =>
      [...reader.trace.events(['deliver'])].some(
        (first) =>
          first.id < step.id &&
          first.name === step.name &&
          first.peer === step.peer &&
          formatSeconds(first.time) === time,
      ),
  },
  {
    pattern: /, ([\d.]+ \S*s) in flight/g,
    holds: (reader, step, latency) =>
      reader
        .copiesOf(reader.causeOf(step))
        .some(({ time }) => [roughly, formatDuration].some((format) => format(step.time - time) === latency)),
  },
  {
    pattern: /, arrives (.+?) later/g,
    holds: (reader, send, delay) =>
      reader.caused(send, 'deliver').some(({ time }) => roughly(time - send.time) === delay),
  },
  {
    pattern: /: timer (\S+) fires(?!; after \d+ routine)/g,
    holds: (_, { kind, name }, timer) => kind === 'timer' && name === timer,
  },
  {
    pattern: /: timer (\S+) fires; after (\d+) routine message/g,
    holds(reader, step, timer, count) {
      const deliveries = [...reader.trace.events(['deliver'])].filter(({ id }) => id <= step.id);
      const origin = reader.originOf(step);
      return (
        origin.name === timer &&
        deliveries.filter((one) => reader.originOf(one).id === origin.id).length === Number(count)
      );
    },
  },
  { pattern: /is not set again/g, holds: (_, { name, timers = [] }) => timers.every((timer) => timer.name !== name) },
  { pattern: /^\S+: restarts/g, holds: (_, { kind, why }) => kind === 'start' && why !== 'first' },
  {
    pattern: /[:;] halts: /g,
    holds: (reader, step) => step.kind === 'halt' || reader.caused(step, 'halt').length > 0,
  },
  {
    pattern: /; loses (\d+) unsynced write/g,
    holds(reader, fault, count) {
      const crashes = [...reader.trace.events(['crash'])].filter(({ id }) => id > fault.id);
      return crashes.reduce((sum, { body }) => sum + (typeof body === 'number' ? body : 0), 0) >= Number(count);
    },
  },
  {
    pattern: /^[^;→]* until ([\d.]+ s)/g,
    holds: (reader, fault, end) =>
      [...reader.trace.events(['fault'])].some(({ id, time }) => id > fault.id && formatSeconds(time) === end),
  },
];
