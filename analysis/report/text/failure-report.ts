import type { RunReport } from '../json/reports.js';
import { briefStoryLines, type BriefStory } from './explain-screen.js';
import { copyLines, label, prose } from './layout.js';
import { legibleReport } from './legible-report.js';
import { violationLines } from './run-screen.js';
import { captionLines, storyLines } from './story-lines.js';
import type { Terminal } from './terminal.js';

/** The violation may take this many lines, most of which are the drawing of a long counterexample. */
const VIOLATION_LINES_MAX = 16;

/** The key steps of programs quote their output. A handler prints only for a user who is debugging it. */
function outputLines({ story, hasHandlerOutput }: RunReport, terminal: Terminal): string[] {
  if (hasHandlerOutput !== true) return [];
  const printed = story.filter(({ kind }) => kind === 'output');
  return [label('output', '', terminal).trimEnd(), ...storyLines(printed, undefined, terminal)];
}

/**
 * Formats the default report of a minimized failure: the violation, the story, the suspect lines, the settings that
 * may explain it, and the commands.
 *
 * @param details lines to show before the commands
 */
export function failureReport(
  run: RunReport,
  explanation: BriefStory,
  terminal: Terminal,
  details: readonly string[] = [],
): string {
  const shown = legibleReport(run);
  const violation = violationLines(shown, terminal);
  const omitted = violation.splice(VIOLATION_LINES_MAX, Infinity).length;
  if (omitted > 0) violation.push(terminal.paint('dim', `    … ${omitted} more lines; replay shows them`));
  return [
    ...violation,
    ...(shown.captions ? captionLines(shown.captions, terminal, false) : briefStoryLines(explanation, terminal)),
    ...outputLines(shown, terminal),
    ...(shown.settingNotes ?? []).flatMap((note) => prose('note', note, terminal)),
    ...details,
    ...shown.files.map((file) => label('wrote', file, terminal)),
    ...copyLines(shown.reproduce, shown.look, terminal),
  ].join('\n');
}
