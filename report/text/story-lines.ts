import { formatLongDuration, formatSeconds, US_PER_HOUR } from '../../engine/time.js';
import type { RunReport, StoryLine } from '../json/reports.js';
import type { Terminal } from './terminal.js';
import { linesOf, proseWidth } from './layout.js';

const LINES_MAX = 14;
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
 */
export function storyLines(
  story: readonly StoryLine[],
  published: RunReport['published'],
  terminal: Terminal,
): string[] {
  const events = published?.events ?? [];
  const shown = [...events.map((event) => publishedEntry(event, terminal)), ...runEntries(story, terminal)];
  // The sort is stable, so a published event comes before a simulated event at the same time.
  const sorted = shown.toSorted((a, b) => (a.timeUs === b.timeUs ? 0 : a.timeUs - b.timeUs));
  return sorted.flatMap(({ lines }) => lines);
}

function runEntries(story: readonly StoryLine[], { paint }: Terminal): TimelineEntry[] {
  // Marks are not coloured, because none of the remaining colours is readable on both light and dark backgrounds.
  const styles = { fault: 'magenta', healed: 'dim', violation: 'red', node: 'red' } as const;
  const shown = story.map(({ timeUs, kind, text }) => {
    const time = paint('dim', timeText(timeUs).padStart(INDENT - 2));
    return { timeUs, lines: [`${time}  ${kind === 'mark' ? text : paint(styles[kind], text)}`] };
  });
  if (shown.length <= LINES_MAX) return shown;
  const [begin, end] = [4, LINES_MAX - 5];
  const leftOut = paint('dim', `     …       ${shown.length - begin - end} more`);
  return [...shown.slice(0, begin), { timeUs: shown[begin]!.timeUs, lines: [leftOut] }, ...shown.slice(-end)];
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
