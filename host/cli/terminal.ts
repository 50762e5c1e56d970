import { styleText } from 'node:util';
import { clipped } from '../../base/terminal-width.js';
import { legible } from '../../checkers/report/legible.js';
import type { Terminal } from '../../analysis/report/text/terminal.js';

/** The streams and environment behind a terminal: `process`, or a fake in tests. */
export interface Outlet {
  readonly stdout: OutletStream;
  readonly stderr: OutletStream;
  readonly env: Readonly<Record<string, string | undefined>>;
}

interface OutletStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): void;
}

export function terminalOf({ stdout, stderr, env }: Outlet): Terminal {
  const forced = env['FORCE_COLOR'] !== undefined && env['FORCE_COLOR'] !== '0';
  const colour = (stdout.isTTY === true || forced) && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
  let hasStatusLine = false;
  let log: { readonly dueMs: number; readonly intervalMs: number } | undefined;
  const logProgress = (text: string): void => {
    const nowMs = performance.now();
    if (log !== undefined && nowMs < log.dueMs) return;
    if (log !== undefined) stderr.write(`${legible(text)}\n`);
    const intervalMs = log === undefined ? LOG_INTERVAL_MS_MIN : Math.min(2 * log.intervalMs, LOG_INTERVAL_MS_MAX);
    log = { dueMs: nowMs + intervalMs, intervalMs };
  };
  const settle = (): void => {
    if (hasStatusLine) stderr.write('\r\x1b[2K');
    hasStatusLine = false;
  };
  return {
    colour,
    isInteractive: stderr.isTTY === true,
    columns: stdout.columns ?? columnsFrom(env['COLUMNS']) ?? DEFAULT_COLUMNS,
    out(text) {
      settle();
      stdout.write(`${shown(text, colour)}\n`);
    },
    err(text) {
      settle();
      stderr.write(`${shown(text, colour)}\n`);
    },
    paint: (style, text) => (colour ? styleText(style, text, { validateStream: false }) : text),
    progress(text, isLogged = false) {
      if (stderr.isTTY !== true) return isLogged ? logProgress(text) : undefined;
      stderr.write(`\r\x1b[2K${clipped(legible(text), Math.max(20, (stderr.columns ?? 80) - 1))}`);
      hasStatusLine = true;
    },
    settle,
  };
}

/** In a file or a pipe, the interval between progress lines doubles from the first of these values to the second. */
const LOG_INTERVAL_MS_MIN = 3_000;
const LOG_INTERVAL_MS_MAX = 60_000;

/** The width to use when the output is a file or a pipe. */
const DEFAULT_COLUMNS = 120;

function columnsFrom(text: string | undefined): number | undefined {
  const value = Number(text);
  return text !== undefined && Number.isInteger(value) && value > 0 ? value : undefined;
}

const ESCAPE = '\u001b';
// The control sequences to preserve: newlines, and the colours used by `paint` and by the checkers' diagrams.
const LINE_ENDS = /\n/g;
const LINE_ENDS_AND_COLOURS = new RegExp(String.raw`\n|${ESCAPE}\[(?:0|1|2|22|3[1-6]|39)m`, 'g');

function shown(text: string, colour: boolean): string {
  let result = '';
  let from = 0;
  for (const match of text.matchAll(colour ? LINE_ENDS_AND_COLOURS : LINE_ENDS)) {
    result += legible(text.slice(from, match.index)) + match[0];
    from = match.index + match[0].length;
  }
  return result + legible(text.slice(from));
}
