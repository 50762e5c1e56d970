import { readFileSync } from 'node:fs';
import { formatSeconds } from '../../../base/format-time.js';
import { lossInWords } from '../../../analysis/diagnosis/event-in-words.js';
import { messageKind } from '../../../analysis/diagnosis/explain/stall/behaviour.js';
import { shownValue, sizeOf } from '../../../analysis/diagnosis/explain/stall/state-fields.js';
import type { SteadyFact, SteadyState } from '../../../analysis/diagnosis/index.js';
import { formatPlain } from '../../../engine/content/format-plain.js';
import type { TraceEvent } from '../../../engine/index.js';
import { roughly } from '../../../harness/wording/warning-text.js';
import type { TraceReader } from '../trace-reader.js';
import { refutedParts, type Claim } from './claim.js';
import { OF_OCCASIONS } from './suspect-claims.js';

const LIKEWISE = / \(likewise at (.*?)\)/;

/** Returns the parts of a steady state that its run refutes, and the sentences for which there is no check. */
export function falseSteadyClaims(state: SteadyState, reader: TraceReader): string[] {
  return state.facts.flatMap((fact) => {
    const says = fact.says.replace(LIKEWISE, '');
    const event = reader.trace.event(fact.event);
    const claims = [...CLAIMS[fact.aspect](state), ...OF_REACTIONS, quotedCode(fact)];
    const refuted = [
      ...refutedParts(claims, says, event, reader),
      ...othersIn(fact)
        .filter((node) => !isAlike(node, { ...fact, says }, state, reader))
        .map((node) => `likewise at ${node}`),
      ...refutedParts(OF_OCCASIONS, says.replace(/^.*?(?: s,| leaves) when /, ''), event, reader),
    ];
    const isChecked = claims.some(({ pattern }) => says.search(pattern) >= 0);
    return isChecked ? refuted.map((text) => `"${text}" in "${says}"`) : [`nothing checks "${says}"`];
  });
}

function othersIn({ says }: SteadyFact): string[] {
  const names = LIKEWISE.exec(says)?.[1]?.split(/, | and /) ?? [];
  return names.filter((name) => !name.endsWith(' more'));
}

/** Another node must have the same constant fields, lack the same timer, or react to a request with the same messages. */
function isAlike(node: string, fact: SteadyFact, state: SteadyState, reader: TraceReader): boolean {
  const example = reader.trace.event(fact.event);
  const steps = reader.stepsOf(node).filter(({ time }) => time >= state.from && time <= state.to);
  const outputOf = (step: TraceEvent): string =>
    [...new Set(sendsOf(step, reader).map(({ name }) => name))].sort().join();
  if (fact.aspect === 'request')
    return steps.some((step) => step.name?.startsWith('request:') === true && outputOf(step) === outputOf(example));
  if (fact.aspect === 'no timer') {
    const timer = /no timer (\S+) since/.exec(fact.says)?.[1];
    const last = reader.stepsOf(node).findLast((step) => step.time <= state.to && usesTimer(step, timer));
    const hasRestarted = reader.stepsOf(node).some(({ kind, id }) => kind === 'start' && id > (last?.id ?? Infinity));
    return last !== undefined && (last.time < state.from || hasRestarted);
  }
  const fields = fact.says.matchAll(/(?: while|(?<!whereas),(?: and)?) (\S+) is (.*?)(?=, (?:and|whereas) \S+ is |$)/g);
  return [...fields].every(([, field, value]) => isConstantIn(state)(reader, { ...example, node }, field!, value!));
}

const CLAIMS: Readonly<Record<SteadyFact['aspect'], (state: SteadyState) => readonly Claim[]>> = {
  request: ofRequest,
  repeats: ofLoop,
  'no timer': ofMissingTimer,
  because: (state) => [
    { pattern: / while (\S+) is (.*?)(?:, whereas |$)/g, holds: isConstantIn(state) },
    {
      pattern: /, whereas (\S+) is (.*)$/g,
      holds: (reader, step, field, value) => shownValue(reader.before(step, field)) === value,
    },
    { pattern: /^(\S+) drains from (\d+) to (\d+) items, one per ([^;]+);/g, holds: drainsIn(state) },
  ],
  stays: (state) => [
    { pattern: /^at (\S+),/g, holds: (_, step, node) => step.node === node },
    { pattern: /, (?:and )?(\S+) is (.*?)(?=, and \S+ is |$)/g, holds: isConstantIn(state) },
  ],
  since: ofLastWrite,
};

/** The things that a step does or omits. */
const OF_REACTIONS: readonly Claim[] = [
  {
    pattern: /^[^;]*(?:which|and) sends ([\w:-]+)/g,
    holds(reader, step, type) {
      const messages = sendsOf(step, reader).filter(({ name }) => !name!.startsWith('reply:'));
      return type === 'nothing' ? messages.length === 0 : messages.some((send) => hasType(send, type));
    },
  },
  {
    pattern: /but sends no (.+?) to (\S+)/g,
    holds: (reader, step, kind, to) =>
      !sendsOf(step, reader).some((send) => messageKind(send) === kind && send.peer === to),
  },
  {
    pattern: /but answers (.+?) while/g,
    holds: (reader, step, kind) =>
      sendsOf(step, reader).some((send) => messageKind(send) === kind && send.peer === step.peer),
  },
  { pattern: /but (?:does not serve it|serves no request)/g, holds: (reader, step) => !reader.sends(step, 'reply:ok') },
  {
    pattern: /but nothing to (\S+)/g,
    holds: (reader, step, to) => sendsOf(step, reader).every(({ peer }) => peer !== to),
  },
  { pattern: /and serves a request/g, holds: (reader, step) => reader.sends(step, 'reply:ok') },
  {
    pattern: /^[^;]*(?:which|but|and) refuses /g,
    holds: (reader, step) => ['fail', 'redirect', 'unknown'].some((reply) => reader.sends(step, `reply:${reply}`)),
  },
  { pattern: /but does not change (\S+)/g, holds: (reader, step, field) => !reader.changes(step, field) },
];

function ofRequest({ from, to }: SteadyState): Claim[] {
  return [
    {
      pattern: /; (\S+) is up, but gets no (\S+) from (\S+)$/g,
      holds: (reader, _, peer, type, node) =>
        !reader.stepsOf(node).some((step) => {
          const isInPeriod = step.time >= from && step.time <= to;
          return isInPeriod && sendsOf(step, reader).some((send) => send.peer === peer && hasType(send, type));
        }),
    },
    {
      pattern: /^(\S+)'s ([\w-]+).*? reaches (\S+), which/g,
      holds: (_, step, client, request, node) => step.peer === client && hasType(step, request) && step.node === node,
    },
    {
      pattern: /which redirects it(?: to (\S+))?/g,
      holds: (reader, step, to) =>
        reader.sends(step, 'reply:redirect') &&
        sendsOf(step, reader).some(({ body }) => ((body as { to?: string }).to ?? undefined) === to),
    },
    {
      pattern: /stores it in (\S+)/g,
      holds: (reader, step, field) =>
        formatPlain(reader.after(step, field), Infinity).includes(reader.carried(step, 'ref') as string),
    },
    { pattern: /which drops it/g, holds: (reader, step) => sendsOf(step, reader).length === 0 && !step.changes },
    {
      pattern: /; (\S+) to (\S+) is (lost[^;]*)/g,
      holds: (reader, step, type, to, loss) =>
        consequencesOf(step, reader).some(
          (send) => hasType(send, type) && send.peer === to && isLost(send, loss, reader),
        ),
    },
    {
      pattern: /; later (\S+) gets (.+) from (\S+), and (sends nothing)?/g,
      holds: (reader, step, node, kind, from, isSilent) =>
        consequencesOf(step, reader)
          .filter((send) => send.node === from && send.peer === node && messageKind(send) === kind)
          .flatMap((send) => reader.caused(send, 'deliver'))
          .some((end) => (sendsOf(end, reader).length === 0) === Boolean(isSilent)),
    },
  ];
}

function ofLoop({ from }: SteadyState): Claim[] {
  return [
    {
      pattern: /^(\S+) → (\S+) (\S+)/g,
      holds: (_, send, sender, receiver, type) => send.node === sender && send.peer === receiver && hasType(send, type),
    },
    {
      // Other events of the type may have another content, so the loop may begin with any of them, and skip some.
      pattern: / every ([\d.]+ \S+?)(?:,|$)/g,
      holds(reader, last, interval) {
        const earlier = [...reader.trace.events([last.kind])].filter(
          ({ id, time, node, peer, name }) =>
            id < last.id && time >= from && node === last.node && peer === last.peer && name === last.name,
        );
        return earlier.some(({ time }, first) =>
          earlier.slice(first).some((_, i) => roughly(Math.round((last.time - time) / (i + 1))) === interval),
        );
      },
    },
    {
      pattern: /answered by (an? )?([\w:-]+)/g,
      holds: (reader, send, isReply, type) =>
        answersTo(send, reader).some((answer) => (isReply ? answer.name!.startsWith('reply:') : hasType(answer, type))),
    },
    {
      pattern: /which is (lost.*)$/g,
      holds: (reader, send, loss) => isLost(answersTo(send, reader)[0] ?? send, loss, reader),
    },
    {
      pattern: /which changes nothing at (\S+)$/g,
      holds: (reader, send, node) =>
        reader
          .caused(answersTo(send, reader)[0] ?? send, 'deliver')
          .some((step) => step.node === node && !step.changes),
    },
  ];
}

function usesTimer(step: TraceEvent, timer: string | undefined): boolean {
  const used = [...(step.kind === 'timer' ? [step] : []), ...(step.timers ?? []).filter(({ due }) => due !== null)];
  return used.some(({ name }) => name === (timer ?? name));
}

function ofMissingTimer({ to }: SteadyState): Claim[] {
  return [
    {
      pattern: /^(\S+) has had no timer (?:(\S+) )?since ([\d.]+ s)/g,
      holds: (reader, step, node, timer, time) =>
        formatSeconds(step.time) === time &&
        !reader.stepsOf(node).some((later) => later.id > step.id && later.time <= to && usesTimer(later, timer)),
    },
  ];
}

function ofLastWrite({ to }: SteadyState): Claim[] {
  const eventsAt = (reader: TraceReader, kind: 'drop' | 'crash', time: string): TraceEvent[] =>
    [...reader.trace.events([kind])].filter((event) => formatSeconds(event.time) === time);
  return [
    { pattern: /^([\d.]+ s), when/g, holds: (_, step, time) => formatSeconds(step.time) === time },
    {
      pattern: /and (?:sets|initializes) ([^\s;]+)/g,
      holds: (reader, step, field) =>
        reader.stepsOf(step.node).findLast((other) => other.time <= to && reader.changes(other, field))?.id === step.id,
    },
    {
      pattern: /and (?:sets|initializes) (\S+) to (.*?)(?:; at |$)/g,
      holds: (reader, step, field, value) => shownValue(reader.after(step, field)) === value,
    },
    {
      pattern: /; at ([\d.]+ s) (\S+) crashes/g,
      holds: (reader, _, time, node) => eventsAt(reader, 'crash', time).some((crash) => crash.node === node),
    },
    {
      pattern: /; at ([\d.]+ s) (\S+ → \S+ \S+) is (lost.*)$/g,
      holds: (reader, _, time, message, loss) =>
        eventsAt(reader, 'drop', time)
          .map((drop) => reader.sendOf(drop))
          .some((send) => `${send.node} → ${send.peer} ${send.name}` === message && isLost(send, loss, reader)),
    },
  ];
}

/** A trace does not have a library's conditions, so this only compares the quotation with the source file. */
function quotedCode({ position }: SteadyFact): Claim {
  const squeezed = (code: string): string => code.replace(/[\s…]/g, '');
  return {
    pattern: /(?:finds|executes) `(.*)`/g,
    holds: (_, __, code) =>
      squeezed(
        readFileSync(position!.file, 'utf8')
          .split('\n')
          .slice(position!.line - 1)
          .join(''),
      ).includes(squeezed(code)),
  };
}

function isConstantIn({ from, to }: SteadyState): Claim['holds'] {
  return (reader, { node }, field, value) => {
    const steps = reader.stepsOf(node).filter(({ time }) => time <= to);
    const isChanged = steps.some((step) => step.time >= from && reader.changes(step, field));
    return !isChanged && shownValue(reader.after(steps.at(-1)!, field)) === value;
  };
}

function drainsIn({ from, to }: SteadyState): Claim['holds'] {
  return (reader, removal, field, first, last, interval) => {
    const steps = reader.stepsOf(removal.node).filter(({ time }) => time >= from && time <= to);
    return (
      sizeOf(reader.before(steps[0]!, field)) === Number(first) &&
      sizeOf(reader.after(steps.at(-1)!, field)) === Number(last) &&
      roughly(Math.round((to - from) / (Number(first) - Number(last)))) === interval &&
      sizeOf(reader.after(removal, field)) < sizeOf(reader.before(removal, field))
    );
  };
}

function sendsOf(step: TraceEvent, reader: TraceReader): TraceEvent[] {
  return reader.withCompletions(step).flatMap((part) => reader.caused(part, 'send'));
}

function reactionsTo(send: TraceEvent, reader: TraceReader): TraceEvent[] {
  return reader.caused(send, 'deliver').flatMap((step) => sendsOf(step, reader));
}

function answersTo(send: TraceEvent, reader: TraceReader): TraceEvent[] {
  return reactionsTo(send, reader).filter(({ peer }) => peer === send.node);
}

function consequencesOf(step: TraceEvent, reader: TraceReader): TraceEvent[] {
  const sends = sendsOf(step, reader);
  for (const send of sends) sends.push(...reactionsTo(send, reader));
  return sends;
}

function hasType({ name }: TraceEvent, type: string): boolean {
  return name === type || name === `request:${type}`;
}

function isLost(send: TraceEvent, loss: string, reader: TraceReader): boolean {
  return reader.caused(send, 'drop').some((drop) => lossInWords(drop) === loss);
}
