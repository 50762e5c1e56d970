import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  FormatError,
  HistoryError,
  kv,
  linearizable,
  readHistory,
  writeJepsen,
  writeJsonl,
  type HistoryFormat,
} from '../../../checkers/index.js';
import { historyFormats } from '../../../checkers/formats/history-formats.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { randomHistory } from '../random-history.js';

const value = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    fc.constant(null),
    fc.boolean(),
    fc.integer(),
    fc.double({ noNaN: true }),
    // EDN does not distinguish a small bigint from an integer.
    fc.bigInt({ min: 2n ** 53n, max: 2n ** 80n }),
    fc.string({ unit: 'binary' }),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.string({ unit: 'grapheme' }), tie('value'), { maxKeys: 4 }),
  ),
})).value;

const event = fc.record<HistoryEvent>(
  {
    index: fc.nat(),
    time: fc.maxSafeInteger(),
    type: fc.constantFrom('invoke', 'ok', 'fail', 'info'),
    process: fc.oneof(fc.nat(), fc.constant('nemesis' as const)),
    f: fc.string({ minLength: 1, unit: 'grapheme' }),
    key: value,
    value,
    error: fc.string({ minLength: 1 }),
    node: fc.string({ minLength: 1 }),
  },
  { requiredKeys: ['index', 'time', 'type', 'process', 'f', 'value'] },
);

const events = fc.array(event, { minLength: 1, maxLength: 5 });

describe('round trips', () => {
  test('JSON lines are lossless', async () => {
    await fc.assert(
      fc.property(events, (history) => {
        expect(readHistory(writeJsonl(history), { format: 'jsonl' }).history).toEqual(history);
      }),
      { seed: 1 },
    );
  });
  test('EDN is lossless', async () => {
    await fc.assert(
      fc.property(events, (history) => {
        expect(readHistory(writeJepsen(history), { format: 'jepsen' }).history).toEqual(history);
      }),
      { seed: 1 },
    );
  });
});

/** An EDN form in two notations: plain, and as Clojure may print it, with metadata and namespaced maps. */
interface TwoWays {
  readonly plain: string;
  readonly printed: string;
}

const metadata = fc.constantFrom('', '', '^:a ', '^{:b [1 {}]} ', '^java.util.List ', '^"text" ^:c ');
const keys = fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd.e'), { maxLength: 4 });
const KEYS: readonly ((name: string) => TwoWays)[] = [
  (name) => ({ plain: `:n.s/${name}`, printed: `:${name}` }),
  (name) => ({ plain: `:${name}`, printed: `:_/${name}` }),
  (name) => ({ plain: `:other/${name}`, printed: `:other/${name}` }),
  (name) => ({ plain: `n.s/${name}`, printed: name }),
  (name) => ({ plain: `"${name}"`, printed: `"${name}"` }),
];

const twoWays = fc.letrec<{ form: TwoWays }>((tie) => ({
  form: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    fc
      .constantFrom('1', 'nil', '"x"', ':k', 's', '#{}', '#inst "2020"')
      .map((text) => ({ plain: text, printed: text })),
    fc.tuple(metadata, fc.array(tie('form'), { maxLength: 4 })).map(([about, items]) => ({
      plain: `[${items.map(({ plain }) => plain).join(' ')}]`,
      printed: `${about}[${items.map(({ printed }) => printed).join(' ')}]`,
    })),
    fc.tuple(metadata, keys, fc.nat(4), tie('form')).map(([about, names, kind, item]) => {
      const entries = names.map((name, i) => KEYS[(kind + i) % KEYS.length]!(name));
      return {
        plain: `{${entries.map(({ plain }) => `${plain} ${item.plain}`).join(', ')}}`,
        printed: `${about}#:n.s{${entries.map(({ printed }) => `${printed} ${item.printed}`).join(', ')}}`,
      };
    }),
  ),
})).form;

test('metadata and namespaced maps parse like the plain forms', async () => {
  const read = (value: string): Value | undefined =>
    readHistory(`{:type :invoke, :process 0, :f :write, :value ${value}}`).history[0]?.value;
  let different = 0;
  await fc.assert(
    fc.property(twoWays, ({ plain, printed }) => {
      expect(read(printed)).toEqual(read(plain));
      if (plain !== printed) different++;
    }),
    { seed: 1, numRuns: 1_000 },
  );
  expect(different).toBeGreaterThan(300);
});

/** Asserts that parsing gives either a history or a FormatError with a position. */
function survives(text: string, format: HistoryFormat | 'auto'): 'read' | 'refused' {
  try {
    const { history } = readHistory(text, { format });
    expect(history.length).toBeGreaterThan(0);
    try {
      linearizable(history, kv, { budget: { steps: 10_000 } });
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
    }
    return 'read';
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    expect(error.line).toBeGreaterThan(0);
    expect(error.column).toBeGreaterThan(0);
    expect(error.expected).not.toBe('');
    expect(error.hint).not.toBe('');
    return 'refused';
  }
}

const SHAPE = { operations: 6, processes: 3, keys: 2, names: ['read', 'write', 'cas'], values: 3, lost: 0.2 } as const;
type Writer = (history: HistoryEvent[]) => string;

const ETCD: Writer = () =>
  'INFO  jepsen.util - 1\t:invoke\t:cas\t[4 3]\nINFO  jepsen.util - 1\t:info\t:cas\t:timed-out\n';
/** Sample files in other tools' formats. */
const ARRAY: Writer = (history) => JSON.stringify(history, null, 1);
const LOG: Writer = (history) =>
  history
    .map(({ process, type, f, value }) => {
      const cells = [process, `:${type}`, `:${f}`, JSON.stringify(value).replace('null', 'nil')];
      return `2021-02-26 23:39:01,300{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ${cells.join('\t')}\n`;
    })
    .join('');
const PORCUPINE: Writer = (history) =>
  history
    .map(({ process, f, key, value, time }) =>
      JSON.stringify({ ClientId: process, Input: { Op: f, Key: key, Value: value }, Call: time, Return: time + 500 }),
    )
    .join('\n');
const SESSIONS: Writer = (history) =>
  history.map(({ process, time }, i) => `${i % 3 === 0 ? 'w' : 'r'}(${i % 4},${time},${process},${i >> 1})\n`).join('');
const ELLE: Writer = (history) =>
  history
    .map(({ process }, i) => `{:type :ok, :process ${process}, :value [[:append :x ${i}] [:r :y nil]]}\n`)
    .join('');
const NASTY = [
  '{',
  '}',
  '[',
  ']',
  '(',
  ')',
  '"',
  '\\',
  '#',
  '#_',
  ':',
  ';',
  ',',
  '\n',
  '\u0000',
  '\ud800',
  '9'.repeat(30),
  'nil',
  '-',
  '1e999',
  '#{',
  '^',
  '^:a ',
  '#:a{',
  '#::',
  'null',
  '😀',
];

describe('damaged files', () => {
  const formats = ['auto', ...(Object.keys(historyFormats) as HistoryFormat[])] as const;
  const mutated = fc
    .record({
      seed: fc.nat(1_000),
      writer: fc.constantFrom<Writer>(writeJsonl, writeJepsen, ETCD, ARRAY, LOG, PORCUPINE, SESSIONS, ELLE),
      edits: fc.array(
        fc.record({ at: fc.nat(), cut: fc.nat(12), insert: fc.oneof(fc.constantFrom(...NASTY), fc.constant('')) }),
        { maxLength: 4 },
      ),
      end: fc.option(fc.nat(), { freq: 3 }),
    })
    .map(({ seed, writer, edits, end }) => {
      let text = writer(randomHistory(SHAPE, seed));
      for (const { at, cut, insert } of edits) {
        const place = at % (text.length + 1);
        text = text.slice(0, place) + insert + text.slice(place + cut);
      }
      return end === null ? text : text.slice(0, end % (text.length + 1));
    });

  test('mutated and truncated', async () => {
    const seen = { read: 0, refused: 0 };
    await fc.assert(
      fc.property(mutated, fc.constantFrom('auto', 'auto', ...formats), (text, format) => {
        seen[survives(text, format)]++;
      }),
      { numRuns: 4_000, seed: 1 },
    );
    expect(seen.read).toBeGreaterThan(200);
    expect(seen.refused).toBeGreaterThan(500);
  });
  test('give the same result for any chunk size', async () => {
    const outcome = (text: string | Iterable<string>): unknown => {
      try {
        const { history, format, lineOf } = readHistory(text);
        return [format, history.map((event, i) => [event, lineOf(i)])];
      } catch (error) {
        if (!(error instanceof FormatError)) throw error;
        const { code, line, column, value, hint } = error;
        return { code, line, column, value, hint };
      }
    };
    const seen = { read: 0, refused: 0 };
    await fc.assert(
      fc.property(mutated, fc.integer({ min: 1, max: 50 }), fc.boolean(), (lines, size, vector) => {
        const text = vector ? `[${lines}]` : lines;
        const pieces = Array.from({ length: Math.ceil(text.length / size) }, (_, i) =>
          text.slice(i * size, (i + 1) * size),
        );
        const whole = outcome(text);
        expect(outcome(pieces)).toEqual(whole);
        seen[Array.isArray(whole) ? 'read' : 'refused']++;
      }),
      { numRuns: 2_000, seed: 2 },
    );
    expect(Math.min(seen.read, seen.refused)).toBeGreaterThan(50);
  });
  test('random text and bytes', async () => {
    const bytes = fc.uint8Array({ maxLength: 200 }).map((array) => new TextDecoder().decode(array));
    const soup = fc
      .array(fc.constantFrom(...NASTY, '{:type :ok', ' ', '1'), { maxLength: 30 })
      .map((parts) => parts.join(''));
    await fc.assert(
      fc.property(fc.oneof(bytes, soup, fc.string({ unit: 'binary' })), fc.constantFrom(...formats), (text, format) => {
        survives(text, format);
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });
});
