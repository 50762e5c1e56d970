import { columnsOf, paddedEnd } from '../../../base/terminal-width.js';
import { formatSeconds } from '../../../base/format-time.js';
import { shorten } from '../../../engine/content/format-plain.js';
import { formatLongDuration, US_PER_HOUR } from '../../../engine/time.js';
import type { CaptionLine, RunReport, StoryLine } from '../json/reports.js';
import type { Terminal } from './terminal.js';
import { counted, linesOf, proseWidth } from './layout.js';

const LINES_MAX = 14;
const CAPTIONS_MAX = 24;
/** The number of events, and of lines of console output, in a short report. */
const BRIEF_LINES_MAX = 3;
/** The amount of console output that is shown without `--logs`: the last lines, and the start of each. */
const OUTPUT_LINES_MAX = 12;
const OUTPUT_CHARACTERS_MAX = 200;
/** The column at which text starts, after the timestamp. */
const INDENT = 13;

/**
 * A formatted timeline entry. `timeUs` is infinite if a published outage report places the event after the end of the
 * run.
 */
interface TimelineEntry {
  readonly timeUs: number;
  readonly lines: readonly string[];
}

/**
 * Formats the timeline of a run, omitting the middle of a long one. If the scenario reproduces a real outage, the
 * events from its published account are interleaved and prefixed with a vertical bar.
 *
 * @param isComplete true to omit nothing
 */
export function storyLines(
  story: readonly StoryLine[],
  published: RunReport['published'],
  terminal: Terminal,
  isComplete = false,
): string[] {
  const events = published?.events ?? [];
  const shown = [...events.map((event) => publishedEntry(event, terminal)), ...runEntries(story, terminal, isComplete)];
  // The sort is stable, so a published event comes before a simulated event at the same time.
  const sorted = shown.toSorted((a, b) => (a.timeUs === b.timeUs ? 0 : a.timeUs - b.timeUs));
  return sorted.flatMap(({ lines }) => lines);
}

function runEntries(story: readonly StoryLine[], { paint }: Terminal, isComplete: boolean): TimelineEntry[] {
  // Marks are not coloured, because none of the remaining colours is readable on both light and dark backgrounds.
  const styles = { fault: 'magenta', healed: 'dim', violation: 'red', node: 'red' } as const;
  const { omitted, notes } = omissions(isComplete ? [] : story);
  const nodeWidth = story.reduce((most, { node = '' }) => Math.max(most, columnsOf(node)), 0);
  const textOf = ({ kind, node = '', text }: StoryLine): string => {
    if (kind !== 'output') return kind === 'mark' ? text : paint(styles[kind], text);
    return `${paint('dim', `${paddedEnd(node, nodeWidth)} │`)} ${isComplete ? text : shorten(text, OUTPUT_CHARACTERS_MAX)}`;
  };
  return story.flatMap((line) => {
    const { timeUs } = line;
    if (notes.has(line)) return [{ timeUs, lines: [paint('dim', `     …       ${notes.get(line)!}`)] }];
    if (omitted.has(line)) return [];
    return [{ timeUs, lines: [`${paint('dim', timeText(timeUs).padStart(INDENT - 2))}  ${textOf(line)}`] }];
  });
}

/**
 * Selects the lines to omit from a long timeline, and the notes that replace some of them. Console output has its own
 * limit, so that it cannot crowd out the faults.
 */
function omissions(story: readonly StoryLine[]): { omitted: Set<StoryLine>; notes: Map<StoryLine, string> } {
  const [output, events] = [story.filter(isOutput), story.filter((line) => !isOutput(line))];
  const skipped = events.filter(({ isMinor }) => isMinor === true);
  const kept = events.filter((line) => line.isMinor !== true || line === skipped[0]);
  const middle = kept.length <= LINES_MAX ? [] : kept.slice(4, 5 - LINES_MAX);
  const printed = new Set(output.filter(({ isMinor }) => isMinor !== true).slice(-OUTPUT_LINES_MAX));
  const hidden = output.filter((line) => !printed.has(line));
  const notes = new Map<StoryLine, string>();
  if (skipped.length > 1 && !middle.includes(skipped[0]!))
    notes.set(skipped[0]!, `${skipped.length} faults were skipped; --logs lists them`);
  if (middle.length > 0) notes.set(middle[0]!, `${middle.length} more`);
  const adjective = hidden.some(({ isMinor }) => isMinor === true) ? 'other' : 'earlier';
  if (hidden.length > 0)
    notes.set(
      hidden[0]!,
      `${counted(hidden.length, `${adjective} line`)} of output; run or replay with --logs to see all`,
    );
  return { omitted: new Set([...middle, ...hidden, ...skipped.slice(1)]), notes };
}

function isOutput({ kind }: StoryLine): boolean {
  return kind === 'output';
}

/** Formats the start of a timeline and the end of the console output, for the short report of a run that passed. */
export function briefTimelineLines(story: readonly StoryLine[], terminal: Terminal): string[] {
  const notable = story.filter(({ isMinor }) => isMinor !== true);
  const events = notable.filter((line) => !isOutput(line));
  // A line that says "1 more" would take as much space as the event itself.
  const first = events.length > BRIEF_LINES_MAX + 1 ? events.slice(0, BRIEF_LINES_MAX) : events;
  const kept = new Set([...first, ...notable.filter(isOutput).slice(-BRIEF_LINES_MAX)]);
  const lines = storyLines(
    story.filter((line) => kept.has(line)),
    undefined,
    terminal,
  );
  const omitted = story.length - kept.size;
  if (omitted === 0) return lines;
  return [...lines, terminal.paint('dim', `     …       ${omitted} more; --logs shows all`)];
}

/**
 * Formats the captions of a run. They end with its outcome or its first violation, and a long story loses its middle.
 *
 * @param isComplete true to omit nothing, not even the routine steps
 */
export function captionLines(captions: readonly CaptionLine[], terminal: Terminal, isComplete: boolean): string[] {
  const { paint } = terminal;
  const styles = { fault: 'magenta', violation: 'red', conclusion: 'bold' } as const;
  const linesOfCaption = ({ timeUs, kind, text }: CaptionLine): string[] =>
    linesOf(text, proseWidth(terminal) - INDENT).map((line, i) => {
      const time = (i === 0 ? timeText(timeUs) : '').padStart(INDENT - 2);
      return `${paint('dim', time)}  ${kind === 'step' ? line : paint(styles[kind], line)}`;
    });
  if (isComplete) return captions.flatMap(linesOfCaption);
  const violation = captions.findIndex(({ kind }) => kind === 'violation');
  const major = captions.slice(0, violation < 0 ? undefined : violation + 1).filter(({ isMinor }) => isMinor !== true);
  if (major.length <= CAPTIONS_MAX) return major.flatMap(linesOfCaption);
  return [
    ...major.slice(0, CAPTIONS_MAX / 2).flatMap(linesOfCaption),
    paint('dim', `     …       ${major.length - CAPTIONS_MAX} more; --logs shows all`),
    ...major.slice(-CAPTIONS_MAX / 2).flatMap(linesOfCaption),
  ];
}

type PublishedEvent = NonNullable<RunReport['published']>['events'][number];

function publishedEntry({ timeUs, says }: PublishedEvent, terminal: Terminal): TimelineEntry {
  const { paint } = terminal;
  const time = timeUs === undefined ? 'later' : timeText(timeUs);
  const lines = linesOf(says, proseWidth(terminal) - INDENT - 2).map(
    (line, i) => `${paint('dim', (i === 0 ? time : '').padStart(INDENT - 2))}  ${paint('dim', '│')} ${line}`,
  );
  return { timeUs: timeUs ?? Infinity, lines };
}

function timeText(us: number): string {
  return us < 2 * US_PER_HOUR ? formatSeconds(us) : formatLongDuration(us);
}
