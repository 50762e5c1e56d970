import {
  modelWith,
  transactionalRegister,
  valueToJson,
  type AnyModel,
  type Judgement,
  type ModelOptions,
  type TransactionOptions,
} from '../checkers/index.js';
import { answeredWithNull, Beginnings, mayBeginElsewhere, type FirstValue } from '../checkers/models/beginnings.js';
import { legible } from '../checkers/report/legible.js';
import type { History, Value } from '../engine/index.js';

/** A judgement, and the model that it was made with: certificates and pictures need it, too. */
export interface JudgedWith {
  readonly judgement: Judgement;
  readonly model: AnyModel;
}

/** What a verdict takes for granted, as the history does not say it and neither did the one who asked. */
interface Assumed {
  /** A line for each. */
  readonly says: readonly string[];
  readonly initial?: readonly FirstValue[];
  readonly nil?: 'absent' | 'unknown';
}

/**
 * Judges a history from elsewhere, of which not all is known: what its registers held at first (their reads tell, unless it is given),
 * and what an answer of null means.
 */
export function judgeWithout(
  history: History,
  plain: AnyModel,
  { initial, nil }: ModelOptions,
  judge: (model: AnyModel) => Judgement,
): JudgedWith {
  const model = modelWith(plain, { initial, nil });
  const found =
    initial === undefined ? judgeFromReads(history, model, judge) : { judgement: judge(model), model, assumed: [] };
  const assumed = [...found.assumed, ...assumedOfNull(history, found, nil)];
  return assumed.length === 0 ? found : { model: found.model, judgement: telling(found.judgement, assumed) };
}

/** The same for transactions over registers, which all start alike or each with its own; null means that nothing was there. */
export function judgeTransactionsWithout(
  history: History,
  given: Value | undefined,
  judge: (initial: TransactionOptions['initial']) => Judgement,
): { readonly judgement: Judgement; readonly initial: TransactionOptions['initial'] } {
  const judgement = judge(given);
  const isPlain = judgement.kind !== 'transactions' || judgement.result.kind !== 'rw-register';
  if (given !== undefined || isPlain || judgement.verdict !== 'violation') return { judgement, initial: given };
  const beginnings = new Beginnings(transactionalRegister, history);
  if (beginnings.shown.length === 0) return { judgement, initial: given };
  const initial = (key: Value): Value => beginnings.initial(undefined, key);
  const shown = beginnings.shown.map((one) => ({ ...one, text: `T${one.by}` }));
  const assumed = { says: [startsAt(shown)], initial: shown };
  return { judgement: telling(judge(initial), [assumed]), initial };
}

interface Found extends JudgedWith {
  readonly assumed: readonly Assumed[];
}

function judgeFromReads(history: History, model: AnyModel, judge: (model: AnyModel) => Judgement): Found {
  if (mayBeginElsewhere(model, history)) {
    const { shown, initial } = new Beginnings(model, history);
    if (shown.length > 0) {
      const other = modelWith(model, { initial });
      return { judgement: judge(other), model: other, assumed: [{ says: [startsAt(shown)], initial: shown }] };
    }
  }
  const judgement = judge(model);
  if (judgement.verdict !== 'violation') return { judgement, model, assumed: [] };
  const { candidates, late } = new Beginnings(model, history);
  for (const one of candidates) {
    const other = modelWith(model, { initial: one.value });
    const again = judge(other);
    if (again.verdict === 'violation') continue;
    const says = [`  taken to start at ${shown(one.value)}, which explains what was read; --initial says otherwise`];
    return { judgement: again, model: other, assumed: [{ says, initial: [one] }] };
  }
  return { judgement, model, assumed: late === undefined ? [] : [{ says: [tooLate(late)] }] };
}

function startsAt(all: readonly FirstValue[]): string {
  const [first] = all as readonly [FirstValue];
  const { key, name } = first;
  const isOne = all.every(({ value }) => shown(value) === shown(first.value));
  const where = isOne && all.length > 1 ? 'all start' : `${shownName(key, name)}starts`;
  const others = isOne ? '' : `, and ${all.length - 1} more elsewhere`;
  return `  ${where} at ${shown(first.value)}, as ${first.text} shows${others}; --initial says otherwise`;
}

function tooLate({ value, text }: FirstValue): string {
  const what = shown(value);
  return `  ${what} was never written, and ${text} came after an acknowledged write: it is not taken for the initial value (--initial ${what} says that it is)`;
}

/** Which meaning of null was taken, where it bears upon the verdict. */
function assumedOfNull(history: History, { judgement, model }: Found, nil: ModelOptions['nil']): Assumed[] {
  if (nil === 'unknown') {
    if (judgement.verdict === 'violation' || answeredWithNull(model, history).length === 0) return [];
    return [
      {
        says: ['  reads that were answered with null are taken to tell nothing; --nil absent: nothing was there'],
        nil,
      },
    ];
  }
  if (judgement.verdict !== 'violation') return [];
  const evidence = new Set(judgement.picture().findings.flatMap(({ operations }) => operations));
  if (!answeredWithNull(model, history).some(({ id }) => evidence.has(id))) return [];
  const says =
    '  a read that was answered with null is taken to have found nothing there; --nil unknown: it tells nothing';
  return [{ says: [says], nil: 'absent' }];
}

function telling<J extends Judgement>(judgement: J, assumed: readonly Assumed[]): J {
  const says = assumed.flatMap((one) => one.says);
  const all = Object.assign({}, ...assumed, { says: says.map((line) => line.trim()) }) as Assumed;
  return {
    ...judgement,
    text: (options) => [judgement.text(options), ...says].join('\n'),
    report: () => ({ ...judgement.report(), assumed: all }),
    picture: () => ({ ...judgement.picture(), assumed: all.says }),
  };
}

const SHOWN_CHARS_MAX = 60;

/** As `--initial` takes it. */
function shown(value: Value): string {
  const text = legible(JSON.stringify(valueToJson(value)));
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}

function shownName(key: Value | undefined, name: Value | undefined): string {
  return [key, name]
    .map((one) => (one === undefined ? '' : `${typeof one === 'string' ? legible(one) : shown(one)} `))
    .join('');
}
