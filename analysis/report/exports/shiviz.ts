import { legible } from '../../../checkers/report/legible.js';
import { vectorClocks } from '../../../engine/trace/vector-clock.js';
import { outputLines } from '../../../engine/trace/console-output.js';
import type { RunModel } from '../model/run-model.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';
import type { Stretch } from './stretch.js';

/**
 * ShiViz reads the first line of an uploaded file as the regular expression for parsing the log, and the second line as
 * the delimiter between executions. The second line is empty because we export only one execution.
 */
const HEADER = [String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`, ''];

/**
 * Exports a ShiViz log with two lines per event: its description, then its host and vector clock.
 *
 * ShiViz requires each host's clock to start at 1, and every clock entry to refer to an event in the log. The clocks
 * therefore count only the events in the time range. This preserves the happened-before relation, because a causal
 * chain between two events in the range lies entirely within the range.
 */
export function shivizText({ events }: RunModel, { from, until }: Stretch): string {
  const lines = [...HEADER];
  for (const [event, clock] of vectorClocks(events.filter(({ time }) => time >= from && time <= until))) {
    const named = Object.fromEntries(Object.entries(clock).map(([name, count]) => [hostOf(name), count]));
    const sentences = [describeEvent(event), ...outputLines(event).map((line) => `prints: ${legible(line)}`)];
    lines.push(sentences.join('; ').replaceAll(/\s+/g, ' '), `${hostOf(event.node!)} ${JSON.stringify(named)}`);
  }
  return `${lines.join('\n')}\n`;
}

/** ShiViz host names cannot contain whitespace. */
function hostOf(name: string): string {
  return name.replaceAll(/\s/g, '_');
}
