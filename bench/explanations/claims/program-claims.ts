import { formatSeconds } from '../../../base/format-time.js';
import { connectionOf } from '../../../analysis/diagnosis/explain/programs/packet-in-words.js';
import type { Plain, TraceEvent } from '../../../engine/index.js';
import { valueAt } from '../../../engine/trace/changes.js';
import { outputLines } from '../../../engine/trace/console-output.js';
import type { TraceReader } from '../trace-reader.js';
import type { Claim } from './claim.js';

const QUOTED = String.raw`("(?:[^"\\]|\\.)*")`;

/** The facts about programs. */
export const OF_PROGRAM_SUSPECTS: readonly Claim[] = [
  {
    pattern: /^reads (\S+) without seeing the concurrent (\S+)/g,
    holds: (reader, read, table, command) =>
      accesses(reader, read, table) &&
      reader.stepsOf(read.node).some((other) => other.id !== read.id && accesses(reader, other, table, command)),
  },
  {
    pattern: /^writes (\S+) after that outdated read/g,
    holds: (reader, write, table) =>
      accesses(reader, write, table) &&
      reader
        .stepsOf(write.node)
        .some((read) => read.id <= write.id && read.peer === write.peer && accesses(reader, read, table)),
  },
  {
    pattern: /^changes a file (while|before) (\S+) crashes/g,
    holds: (reader, step, _, node) => step.files !== undefined && crashesAfter(reader, step, node).length > 0,
  },
  {
    pattern: /^begins a write that (\S+) loses in a crash/g,
    holds: (reader, step, node) => crashesAfter(reader, step, node).some(({ notes }) => notes !== undefined),
  },
  {
    pattern: /falls from term (\d+) to term (\d+)/g,
    holds(reader, step, from, to) {
      const withRole = reader.stepsOf(step.node).filter(({ role }) => role !== undefined);
      const termAt = (event: number): string => String(withRole.findLast(({ id }) => id <= event)?.role?.term);
      return termAt(step.id - 1) === from && termAt(step.id) === to;
    },
  },
  {
    pattern: /gives (\S+) its vote in term (\S+), despite its vote for (\S+) at ([\d.]+ s)/g,
    holds(reader, step, second, term, first, time) {
      const isVoteFor = ({ node, body }: TraceEvent, candidate: string): boolean =>
        node === step.node &&
        String(valueAt(body, ['term'])) === term &&
        String(valueAt(body, ['candidate'])) === candidate;
      const own = reader.withCompletions(step).flatMap((part) => reader.caused(part, 'mark'));
      const earlier = [...reader.trace.events(['mark'])].filter((mark) => formatSeconds(mark.time) === time);
      return own.some((mark) => isVoteFor(mark, second)) && earlier.some((mark) => isVoteFor(mark, first));
    },
  },
  {
    pattern: /^other goroutines of (\S+) run while/g,
    holds: (_, { node, name }, owner) => node === owner && name === 'preempted',
  },
  {
    pattern: /^(?:takes a lock|blocks a goroutine) that is still \w+ when the test fails/g,
    holds: (reader, { id }) => [...reader.trace.events(['violation'])].some((event) => event.id >= id),
  },
  {
    pattern: /^(?:calls the code that )?(?:throws|fails|fails the test|never returns)(?: at (\S+))?$/g,
    holds: (reader, { id }, node) =>
      [...reader.trace.events(['violation'])].some(
        (event) => event.cause === id && (node ?? event.node) === event.node,
      ),
  },
];

/** The clauses of the key steps of programs and libraries. */
export const OF_PROGRAM_STEPS: readonly Claim[] = [
  {
    pattern: new RegExp(`[:;] prints (?:the new line )?${QUOTED}`, 'g'),
    holds: (reader, step, text) => reader.withCompletions(step).some((part) => prints(part, text)),
  },
  {
    pattern: new RegExp(`: prints the new line ${QUOTED}`, 'g'),
    holds(reader, { node }, text) {
      const restart = reader.stepsOf(node).findLast(({ kind }) => kind === 'start')!;
      return !reader.stepsOf(node).some((step) => step.id < restart.id && prints(step, text));
    },
  },
  {
    pattern: new RegExp(`but before its restart ${QUOTED}`, 'g'),
    holds: (reader, { node, id }, text) => reader.stepsOf(node).some((step) => step.id < id && prints(step, text)),
  },
  {
    pattern: /[:;] runs (.+?) → (.+?)(?:;|$)/g,
    holds: (_, { statements = [] }, sql, rows) =>
      statements.some(({ text, result }) => text === sql && result.startsWith(rows)),
  },
  {
    pattern: /[:;] returns (.+?)(?:;|$| \(\S+ first)/g,
    holds: (reader, step, result) =>
      reader.caused(step, 'send').some(({ decoded = [] }) => decoded.some(({ detail }) => detail?.startsWith(result))),
  },
  {
    pattern: /races with the (\S+) of/g,
    holds: (reader, step, command) =>
      reader.stepsOf(step.node).some((other) => other.id <= step.id && labelsOf(reader, other).includes(command)),
  },
  {
    pattern: /[:;] throws (\w+)/g,
    holds: (reader, step, error) =>
      reader
        .withCompletions(step)
        .flatMap((part) => reader.caused(part, 'violation'))
        .some(({ body }) => String(valueAt(body, ['thrown'])).startsWith(error)),
  },
  { pattern: /^\S+: crashes \((.*?)\)(?:;|$)/g, holds: (_, { kind, why }, scope) => kind === 'crash' && why === scope },
  { pattern: /^\S+: completes (\w+)/g, holds: (_, { kind }) => kind === 'ok' },
  { pattern: /^\S+: invokes (\w+)/g, holds: (_, { kind }) => kind === 'invoke' },
  { pattern: /^\S+: no response to /g, holds: (_, { kind }) => kind === 'info' },
  {
    pattern: /: (set\w+) fires after ([^;]+)/g,
    holds: (_, { name, body }, timer, delay) => name === timer && String(body).startsWith(delay),
  },
  {
    pattern: /[:;] (\w+) = (\d+|true|false)(?:;|$)/g,
    holds: (reader, step, field, value) => JSON.stringify(reader.after(step, field)) === value,
  },
  {
    pattern: /, duplicate(?:[,;]|$)/g,
    holds: (reader, step) => reader.caused(reader.causeOf(step), 'deliver')[0]!.id < step.id,
  },
  {
    pattern: /, one read returns (\d+) packets/g,
    // A packet that overtook another waits for it, so the packets may have arrived at different times.
    holds(reader, step, count) {
      const connection = connectionOf(reader.causeOf(step));
      const arrived = reader.stepsOf(step.node).filter(({ kind, time }) => kind === 'deliver' && time <= step.time);
      const own = arrived.map((other) => reader.causeOf(other)).filter((send) => connectionOf(send) === connection);
      return own.filter(({ body }) => valueAt(body, ['data']) !== undefined).length >= Number(count);
    },
  },
  {
    pattern: /, the last (.+?) that (\S+) sends/g,
    holds: (reader, step, type, sender) =>
      ![...reader.trace.events(['send'])].some(
        (send) => send.node === sender && send.name === type && reader.copiesOf(send)[0]!.id > step.cause,
      ),
  },
  {
    pattern: /, the last message with ([\w-]+)/g,
    holds(reader, step, value) {
      const later = reader.stepsOf(step.node).filter(({ id, peer }) => id >= step.id && peer === step.peer);
      return later.findLast((other) => wordsOf(reader.causeOf(other)).includes(value))?.id === step.id;
    },
  },
  {
    pattern: /, attempt (\d+) to connect is refused/g,
    holds: (reader, step, attempt) =>
      step.name === 'RST' && reader.messageCount(step.node, step.peer!, 'SYN') >= Number(attempt),
  },
  {
    pattern: /; sends (\S+) before that is durable/g,
    holds: (reader, step, type) =>
      step.statements?.at(-1)?.result === 'pending' && reader.caused(step, 'send').some(({ name }) => name === type),
  },
  {
    pattern: /it has heard from ([^;]+)/g,
    holds: (reader, step, voters) =>
      voters
        .split(', ')
        .every((voter) => reader.stepsOf(step.node).some(({ id, peer }) => id <= step.id && peer === voter)),
  },
  {
    pattern: /, sent(?: to (.+?))? at ([\d.]+ s), /g,
    holds: (reader, { node }, members = '', time) =>
      [...reader.trace.events(['invoke'])].some(
        (invoke) => invoke.node === node && formatSeconds(invoke.time) === time,
      ) && members.split(', ').every((member) => member === '' || reader.messageCount(node, member) > 0),
  },
];

/** A quotation may be cut, and may lack the timestamp of its line. A line that the runtime has added does not count. */
function prints(step: TraceEvent, quoted: string): boolean {
  const words = (JSON.parse(quoted) as string).replace(/…$/, '').split(/\s+/);
  const own = outputLines(step).filter((line) => step.notes?.includes(line) !== true);
  return own.some((line) => words.every((word) => line.includes(word)));
}

function accesses(reader: TraceReader, delivery: TraceEvent, table: string, command?: string): boolean {
  const { decoded = [] } = reader.causeOf(delivery);
  return decoded.some(({ label, tables = [] }) => tables.includes(table) && (command ?? label) === label);
}

function labelsOf(reader: TraceReader, delivery: TraceEvent): string[] {
  return (reader.causeOf(delivery).decoded ?? []).map(({ label }) => label);
}

function crashesAfter({ trace }: TraceReader, step: TraceEvent, node: string): TraceEvent[] {
  return [...trace.events(['crash'])].filter(
    (crash) => crash.id > step.id && crash.node === node && step.node === node,
  );
}

function wordsOf({ body, decoded = [] }: TraceEvent): string[] {
  const data: Plain = valueAt(body, ['data']);
  const text = data instanceof Uint8Array ? Buffer.from(data).toString('latin1') : String(data);
  return [text, ...decoded.map(({ label, detail }) => `${label} ${detail}`)].join(' ').split(/[^\w-]+/);
}
