import {
  HistoryError,
  modelWith,
  transactionalRegister,
  valueToJson,
  type AnyModel,
  type Judgement,
  type ModelOptions,
  type TransactionOptions,
} from '../../checkers/index.js';
import { asUndecided } from '../../checkers/verdict/undecided.js';
import {
  answeredWithNull,
  Beginnings,
  isEmptyValue,
  mayBeginElsewhere,
  type FirstValue,
} from '../../checkers/models/beginnings.js';
import { legible } from '../../checkers/report/legible.js';
import type { History, Value } from '../../engine/index.js';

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
 * Checks a history that does not state the initial values of its registers, or the meaning of a read of null.
 *
 * Unless `initial` is given, the reads suggest initial values (see `Beginnings`). A guess can hide a bug: a read of 4 before any write
 * is correct if the register starts at 4, and a read of garbage otherwise. So only the two conventional starts can give `ok`, all
 * registers empty and all registers 0. A history that passes only with another guess is `undecided`.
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
  return { model: found.model, judgement: withAssumptions(found.judgement, assumed) };
}

/** The same for transactions over registers, which all start alike or each with its own; null means that nothing was there. */
export function judgeTransactionsWithout(
  history: History,
  given: TransactionOptions['initial'],
  judge: (initial: TransactionOptions['initial']) => Judgement,
): { readonly judgement: Judgement; readonly initial: TransactionOptions['initial'] } {
  const judgement = judge(given);
  const isPlain = judgement.kind !== 'transactions' || judgement.result.kind !== 'rw-register';
  if (given !== undefined || isPlain || judgement.verdict !== 'violation') return { judgement, initial: given };
  const beginnings = new Beginnings(transactionalRegister, history);
  if (beginnings.shown.length === 0) {
    const { refused } = beginnings;
    const assumed = refused === undefined ? [] : [startsEmpty(refused.value, named(refused.empty))];
    return { judgement: withAssumptions(judgement, assumed), initial: given };
  }
  const initial = (key: Value): Value => beginnings.initial(undefined, key);
  const shown = beginnings.shown.map(named);
  try {
    const guessed = fromGuess(judge(initial), shown, startsAt(shown));
    return { judgement: withAssumptions(guessed.judgement, guessed.assumed), initial };
  } catch (error) {
    // A transaction writes the guessed value to another key, which therefore cannot have started with it.
    if (error instanceof HistoryError && !isConventional(shown)) return { judgement, initial: given };
    throw error;
  }
}

function named(first: FirstValue): FirstValue {
  return { ...first, text: `T${first.by}` };
}

function isConventional(guess: readonly FirstValue[]): boolean {
  return guess.every(({ value }) => value === 0) || guess.every(({ value }) => isEmptyValue(value));
}

/** The result of a check that started from guessed values. */
function fromGuess(judgement: Judgement, guess: readonly FirstValue[], says: string): Omit<Found, 'model'> {
  if (judgement.verdict === 'violation' || isConventional(guess))
    return { judgement, assumed: [{ says: [says], initial: guess }] };
  const [{ key, name, value, text }] = guess as readonly [FirstValue];
  const register = shownName(key, name) || 'the register ';
  const others = guess.length === 1 ? '' : ` (and ${guess.length - 1} more at guessed values)`;
  const reason = `the history is a violation unless ${register}starts at ${shown(value)}${others}, as ${text} suggests`;
  const hint = guess.every((one) => shown(one.value) === shown(value))
    ? `  pass --initial ${shown(value)} if the store starts with that value, or --initial null if it starts empty`
    : '  pass --initial null if the store starts empty; if each key has its own initial value, begin the history with writes of these values';
  return {
    judgement: judgement.verdict === 'ok' ? asUndecided(judgement, 'undecided', reason, 'initial-value') : judgement,
    assumed: [{ says: [...(judgement.verdict === 'ok' ? [] : [says]), hint], initial: guess }],
  };
}

function startsEmpty(refused: Value, { text }: FirstValue): Assumed {
  return {
    says: [
      `  ${shown(refused)} is not taken for an initial value, because ${text} shows that keys start empty; --initial overrides it`,
    ],
  };
}

interface Found extends JudgedWith {
  readonly assumed: readonly Assumed[];
}

function judgeFromReads(history: History, model: AnyModel, judge: (model: AnyModel) => Judgement): Found {
  if (mayBeginElsewhere(model, history)) {
    const { shown, initial } = new Beginnings(model, history);
    if (shown.length > 0) {
      const other = modelWith(model, { initial });
      return { ...fromGuess(judge(other), shown, startsAt(shown)), model: other };
    }
  }
  const judgement = judge(model);
  if (judgement.verdict !== 'violation') return { judgement, model, assumed: [] };
  const { candidates, late, refused } = new Beginnings(model, history);
  for (const one of candidates) {
    const other = modelWith(model, { initial: one.value });
    const again = judge(other);
    if (again.verdict === 'violation') continue;
    const says = `  taken to start at ${shown(one.value)}, which explains what was read; --initial says otherwise`;
    return { ...fromGuess(again, [one], says), model: other };
  }
  if (refused !== undefined) return { judgement, model, assumed: [startsEmpty(refused.value, refused.empty)] };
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

/** Adds assumptions to the text, the report and the picture of a result, after those that it already has. */
export function withAssumptions<J extends Judgement>(judgement: J, assumed: readonly Assumed[]): J {
  if (assumed.length === 0) return judgement;
  const says = assumed.flatMap((one) => one.says);
  const earlier = judgement.report()['assumed'] as Assumed | undefined;
  const lines = [...(earlier?.says ?? []), ...says.map((line) => line.trim())];
  const all = Object.assign({}, earlier, ...assumed, { says: lines }) as Assumed;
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
