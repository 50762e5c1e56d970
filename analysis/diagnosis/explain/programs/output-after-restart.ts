import { shorten } from '../../../../engine/content/format-plain.js';
import type { TraceEvent, TraceLog } from '../../../../engine/index.js';
import { printedLines } from '../../../../engine/trace/console-output.js';
import { linkOf, type ChainLink } from '../narrator.js';

const SHOWN_MAX = { changed: 2, new: 4 };
const LINE_LENGTH_MAX = 160;
const TIMESTAMP = /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[.\d]*Z?/;
/** A number, an id or an address. */
const VALUE = /[\w.:-]*\d[\w.:-]*/g;
const COMPLAINT = /warn|\bWRN\b|\berr|fail|fatal|corrupt|cannot|unable|invalid/i;

interface PrintedLine {
  readonly step: TraceEvent;
  readonly text: string;
  /** The text without its values, which identifies the statement that has printed it. */
  readonly words: string;
  readonly valueCount: number;
}

/** The lines of one node by their words, before and after its last restart. */
interface NodeLog {
  readonly before: ReadonlyMap<string, readonly PrintedLine[]>;
  readonly after: ReadonlyMap<string, readonly PrintedLine[]>;
}

interface Difference {
  readonly line: PrintedLine;
  /** The last line with the same words before the restart. Undefined if there was none. */
  readonly former: PrintedLine | undefined;
}

/**
 * Quotes the output in which nodes differ after their last restart. The state of a real server is opaque, but its log
 * usually says what it has recovered. A line is quoted if no node has printed its words before, or if it now has
 * another number of values: `voters=()` differs from `voters=(1 2 3)`, whereas `term 3` does not differ from `term 2`.
 *
 * @param last the id of the last event to consider
 */
export function outputAfterRestart(trace: TraceLog, last: number): ChainLink[] {
  const steps = [...trace.events(['start', 'deliver', 'timer'])].filter(
    ({ id, kind, output }) => id <= last && (kind === 'start' || output !== undefined),
  );
  const logs = Array.from(Map.groupBy(steps, ({ node }) => node).values(), logOf);
  const known = new Set(logs.flatMap(({ before }) => [...before.keys()]));
  const differences = logs.flatMap((log) => differencesIn(log, known));
  const groups = [...Map.groupBy(differences, ({ line }) => line.words).values()];
  const changed = groups.filter(([first]) => first!.former !== undefined);
  const added = groups.filter(([first]) => first!.former === undefined);
  const complaints = added.filter(([first]) => COMPLAINT.test(first!.line.text));
  const newLines = [...new Set([...complaints, ...added])];
  return [...newLines.slice(0, SHOWN_MAX.new), ...changed.slice(0, SHOWN_MAX.changed)].map(differenceLink);
}

/** @param steps the starts of one node, and its steps that have output */
function logOf(steps: readonly TraceEvent[]): NodeLog {
  const restart = steps.findLastIndex(({ kind, why }) => kind === 'start' && why !== 'first');
  const cut = restart < 0 ? steps.length : restart;
  return { before: linesByWords(steps.slice(0, cut)), after: linesByWords(steps.slice(cut)) };
}

/** @param known the words that any node has printed before its last restart, or without having restarted */
function differencesIn({ before, after }: NodeLog, known: ReadonlySet<string>): Difference[] {
  return [...after].flatMap(([words, lines]): Difference[] => {
    const former = before.get(words)?.at(-1);
    if (former === undefined) return known.has(words) ? [] : [{ line: lines[0]!, former }];
    const line = lines.at(-1)!;
    return line.valueCount === former.valueCount ? [] : [{ line, former }];
  });
}

function linesByWords(steps: readonly TraceEvent[]): Map<string, PrintedLine[]> {
  const lines = steps.flatMap((step) =>
    printedLines(step).map((printed): PrintedLine => {
      const text = printed.replace(TIMESTAMP, ' ').replaceAll(/\s+/g, ' ').trim();
      const words = text.replaceAll(VALUE, '').replaceAll(/[^\p{L}]+/gu, ' ');
      return { step, text, words: words.trim(), valueCount: text.match(VALUE)?.length ?? 0 };
    }),
  );
  return Map.groupBy(
    lines.filter(({ words }) => words !== ''),
    ({ words }) => words,
  );
}

/** @param differences those of several nodes, with the same words */
function differenceLink(differences: readonly Difference[]): ChainLink {
  const { line, former } = differences[0]!;
  const { id: event, time, node } = line.step;
  const others = differences.slice(1).map((other) => other.line.step.node);
  const likewise = others.length === 0 ? '' : ` (likewise ${others.join(', ')})`;
  const did =
    former === undefined
      ? `prints the new line ${quoted(line)}${likewise}`
      : `prints ${quoted(line)}, but before its restart ${quoted(former)}${likewise}`;
  return linkOf({ event, time, at: [node!], did });
}

function quoted({ text }: PrintedLine): string {
  return JSON.stringify(shorten(text, LINE_LENGTH_MAX));
}
