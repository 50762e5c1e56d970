import { formatSeconds } from '../../../../base/format-time.js';
import { counted } from '../../../../checkers/values.js';
import type { Plain, TraceEvent } from '../../../../engine/index.js';
import { FEW_NODES } from '../../../../harness/swarm/plan-frame.js';
import { Narrator, type ChainLink } from '../narrator.js';
import { abridge } from '../story/abridge.js';
import { LINE_LENGTH } from '../story/finding-in-words.js';
import { inWords, shortenByFields, wholeValue } from '../words.js';
import { textWithoutBase64, withoutBase64 } from './base64.js';
import type { LibrarySteps } from './library-steps.js';

/** Two lines, less the position of the code and the space that wrapping wastes. */
const STEP_LENGTH = 2 * LINE_LENGTH - 30;
const FIELDS_LENGTH = 92;
/** Several calls of storage are listed only if they are this short together. */
const CALLS_LENGTH_MAX = 60;
const SHORT_CALL_LENGTH = 50;

/** The wordings of an effect, from the longest to the shortest. An empty one leaves the effect out. */
type Wordings = readonly string[];

/** Describes a step of a library, together with the completions of its file calls, in about two lines. */
export class LibraryNarrator {
  private readonly narrator: Narrator;

  constructor(
    private readonly steps: LibrarySteps,
    described: readonly TraceEvent[],
  ) {
    const ids = new Set(described.flatMap((step) => steps.partsOf(step).map(({ id }) => id)));
    const options = { ownCode: ids, failingStep: steps.last, libraryMessage: messageInWords };
    this.narrator = new Narrator(steps.trace, ids, options);
  }

  describe(step: TraceEvent): ChainLink | null {
    const { steps, narrator } = this;
    const parts = steps.partsOf(step).map((part) => ({ ...narrator.effectsByKind(part), time: part.time }));
    const changed = parts.flatMap(({ marks, changes }) => [...changes, ...marks]).map(textWithoutBase64);
    // Other steps may come in between, so the time of a later change is shown.
    const end = formatSeconds(
      parts.findLast(({ marks, changes }) => marks.length + changes.length > 0)?.time ?? step.time,
    );
    const changes = prefixesOf(changed).map((text) => (end === formatSeconds(step.time) ? text : `${text}, by ${end}`));
    const exceptions = parts.flatMap(({ exceptions: own }) => own);
    // A log mostly repeats the changes and the exception.
    const printed = changed.length + exceptions.length > 0 ? [] : parts.flatMap((part) => part.printed).slice(0, 1);
    const output = [...printed, ''];
    const stored = storedInWords(steps.partsOf(step));
    const hasty = this.hastySends(step);
    const applied = this.appliedInWords(step);
    const remarks = [...parts.flatMap(({ notes }) => notes), ...this.electorateOf(step), ...exceptions];
    const shown = [changes, applied, stored, hasty, output, ...remarks.map((remark) => [remark])];
    const chosen = new Map(shown.map((wordings) => [wordings, wordings[0] ?? '']));
    const link = (): ChainLink | null =>
      narrator.describe(
        step.id,
        [...chosen.values()].filter((text) => text !== ''),
      );
    const isTooLong = (): boolean => (link()?.says.length ?? 0) > STEP_LENGTH;
    const shorten = (wordings: Wordings): void => {
      for (const text of wordings.slice(1)) if (isTooLong()) chosen.set(wordings, text);
    };
    for (const wordings of [output, stored, applied]) shorten(wordings);
    // A hasty send refers to the write.
    if (isTooLong() && hasty.length === 0) chosen.set(stored, '');
    shorten(changes);
    return link();
  }

  private appliedInWords(step: TraceEvent): Wordings {
    const own = [...this.steps.applications].flatMap(([index, commits]) =>
      commits
        .filter((commit) => commit.step === step)
        .map(({ time, command }) => ({ index, time, command: withoutBase64(command) })),
    );
    const last = own.at(-1);
    if (last === undefined) return [];
    const { index, command, time } = last;
    const when = formatSeconds(time) === formatSeconds(step.time) ? '' : ` at ${formatSeconds(time)}`;
    if (own.length === 1) return [inWords('applied', { index, command }) + when, `applied (index ${index})${when}`];
    const range = `applied (index ${own[0]!.index} to ${index}`;
    return [`${range}, commands ${wholeValue(own.map((commit) => commit.command))})${when}`, `${range})${when}`];
  }

  private electorateOf(step: TraceEvent): string[] {
    const { elections, nodeCount } = this.steps;
    const voters = elections.find(({ won }) => won === step)?.votes.map(({ peer }) => peer) ?? [];
    if (voters.length === 0 || nodeCount <= FEW_NODES) return [];
    return [`of ${nodeCount} nodes, it has heard from ${voters.join(', ')}`];
  }

  /** This is no mistake in itself: a leader may send its entries while it stores them. */
  private hastySends(step: TraceEvent): Wordings {
    const isPending = step.statements?.at(-1)?.result === 'pending';
    const names = new Set(isPending ? this.steps.sentBy(step).map(({ name }) => name) : []);
    return names.size === 0 ? [] : [`sends ${[...names].join(', ')} before that is durable`];
  }
}

/** Formats a message of the hooks, without the fields that only repeat its sender and its receiver. */
function messageInWords({ name = '', body, node, peer }: TraceEvent): string {
  const fields = withoutBase64(body) as Readonly<Record<string, Plain>>;
  const { from, to } = fields;
  const content = { ...fields, from: from === node ? undefined : from, to: to === peer ? undefined : to };
  const text = abridge(content, { length: FIELDS_LENGTH });
  return text === '' ? name : `${name} (${text})`;
}

/** Returns a list of effects with ever fewer of them. */
function prefixesOf(effects: readonly string[]): Wordings {
  return effects.map((_, omitted) =>
    [...effects.slice(0, effects.length - omitted), ...(omitted === 0 ? [] : ['…'])].join('; '),
  );
}

/** A call is traced both when it begins and when it is durable. */
function storedInWords(parts: readonly TraceEvent[]): Wordings {
  const texts = new Set(parts.flatMap(({ statements = [] }) => statements.map(({ text }) => text)));
  const calls = Array.from(texts, (text) => textWithoutBase64(text));
  if (calls.length === 0) return [];
  const count = `${counted(calls.length, 'write')} to storage`;
  const all = calls.join('; ');
  if (calls.length === 1) return [all, shortenCall(all), count];
  return all.length <= CALLS_LENGTH_MAX ? [all, count] : [count];
}

function shortenCall(call: string): string {
  const short = shortenByFields(call, SHORT_CALL_LENGTH);
  return short === call ? call : `${short})`;
}
