import { UsageError } from '../../engine/errors.js';
import type { Machine } from '../../engine/programs/operating-system.js';
import type { Plain } from '../../engine/protocol/shape.js';
import { COLOUR_CODE } from '../../engine/trace/console-output.js';

/** Regular expressions that turn the lines which nodes print into roles and marks. */
export interface LogPatterns {
  /**
   * For each role, the line with which a node takes it. The node records the mark `became-ROLE`, and the group named
   * `term` gives its term. If there is only one role, it passes to the node that printed its line last.
   */
  readonly roles?: Readonly<Record<string, string | RegExp>> | undefined;
  /** For each mark, the line that records it. The named groups are the mark's detail. */
  readonly marks?: Readonly<Record<string, string | RegExp>> | undefined;
}

/** One entry of `LogPatterns`. */
export interface LogRule {
  readonly pattern: RegExp;
  readonly mark: string;
  readonly role?: string;
}

/** The parts of a `Host` that its reader needs. */
interface LoggingHost {
  readonly machine: Machine;
  readonly logReader: LogReader | undefined;
  resolve(name: string): LoggingHost | undefined;
}

/** Only the beginning of a longer line is searched. */
const LINE_CHARS_MAX = 8192;

/** Returns the reason why a string is not a usable pattern, or null. */
export function whyNoPattern(source: string | RegExp): string | null {
  try {
    return new RegExp(source).test('') ? `${String(source)} matches even an empty line` : null;
  } catch (error) {
    return `${(error as Error).message} (write \\ before a character that is meant literally)`;
  }
}

/** @throws UsageError if a pattern is invalid */
export function compileLogRules({ roles = {}, marks = {} }: LogPatterns = {}): LogRule[] {
  const compile = (path: string, source: string | RegExp): RegExp => {
    const problem = whyNoPattern(source);
    if (problem !== null) throw new UsageError('programs', `logs.${path}: ${problem}`);
    // With these flags, a search would begin where the previous line's match ended.
    return new RegExp(source, new RegExp(source).flags.replaceAll(/[gy]/g, ''));
  };
  return [
    ...Object.entries(roles).map(([role, source]) => ({
      pattern: compile(`roles.${role}`, source),
      mark: `became-${role}`,
      role,
    })),
    ...Object.entries(marks).map(([mark, source]) => ({ pattern: compile(`marks.${mark}`, source), mark })),
  ];
}

/** Applies the rules to the output of one incarnation of a node. */
export class LogReader {
  /** The role that the output has announced. */
  role: { readonly role: string; readonly term?: Plain } | undefined;
  /** The unfinished last line of each stream. */
  private readonly unfinished = new WeakMap<object, string>();

  constructor(
    private readonly host: LoggingHost,
    private readonly rules: readonly LogRule[],
  ) {}

  /** @param stream identifies the stream, so that the parts of its lines are joined */
  read(text: string, stream: object): void {
    const lines = `${this.unfinished.get(stream) ?? ''}${text}`.split(/\r?\n/);
    this.unfinished.set(stream, lines.pop()!.slice(0, LINE_CHARS_MAX));
    for (const line of lines) this.readLine(line.slice(0, LINE_CHARS_MAX));
  }

  readLine(printed: string): void {
    // Users copy their patterns from reports, which show no colour codes.
    const line = printed.replace(COLOUR_CODE, '');
    for (const { pattern, mark, role } of this.rules) {
      const match = pattern.exec(line);
      if (match === null) continue;
      const detail = match.groups && detailOf(match.groups);
      if (role !== undefined) this.takeRole(role, detail?.['term']);
      this.host.machine.mark(mark, detail);
    }
  }

  private takeRole(role: string, term: Plain): void {
    const { host, rules } = this;
    // No line ends the only role, so without this every former leader would remain one.
    if (rules.every((rule) => rule.role === undefined || rule.role === role))
      for (const member of host.machine.members()) {
        const reader = host.resolve(member)?.logReader;
        if (reader !== undefined) reader.role = undefined;
      }
    this.role = term === undefined ? { role } : { role, term };
  }
}

/** Integers become numbers, so that terms and indices compare as such. */
function detailOf(groups: Record<string, string | undefined>): Record<string, Plain> {
  const detail: Record<string, Plain> = {};
  for (const [name, text] of Object.entries(groups)) {
    const isInteger = Number.isSafeInteger(Number(text)) && String(Number(text)) === text;
    if (text !== undefined) detail[name] = isInteger ? Number(text) : text;
  }
  return detail;
}
