import { shorten } from '../../../engine/content/format-plain.js';
import type { SourceLines } from '../../../analysis/report/embed/page-explanation.js';
import type { ChainLink, SourcePosition, Suspect } from '../../../analysis/diagnosis/index.js';
import type { KeyFindings } from '../../../analysis/diagnosis/explain/explainer.js';
import { locateFrame, sourceLinesOf } from '../../input/loading/user-sources.js';

const CODE_MAX = 160;
/** The number of lines before and after a position that the visualizer shows. */
const CONTEXT_LINES = 6;
/** A line with nothing but closing brackets, punctuation and a comment, such as `});` or Go's `}()`. */
const WITHOUT_STATEMENT = /^[\s)\]};,]*(\(\);?\s*)?(\/\/.*)?$/;

/** Replaces the stack frame positions in links with positions in the source files, and adds the text of each line. */
export function withSourceFiles(links: readonly ChainLink[]): ChainLink[] {
  const known = new Map<string, SourcePosition>();
  const inSource = ({ file, line, column = 1 }: SourcePosition): SourcePosition => {
    const key = `${file}:${line}:${column}`;
    if (!known.has(key)) known.set(key, withCode(locateFrame({ file, line, column })));
    return known.get(key)!;
  };
  return links.map((link) => {
    if (link.source === undefined) return link;
    const { handler, statement, caller } = link.source;
    const source = {
      handler,
      ...inSource(link.source),
      ...(statement && { statement: inSource(statement) }),
      ...(caller && { caller: inSource(caller) }),
    };
    return { ...link, source };
  });
}

/** Like `withSourceFiles`, for all parts of a report. */
export function locatedFindings({ steadyState, keySteps = [], suspects = [] }: Partial<KeyFindings>): KeyFindings {
  const located = { keySteps: withSourceFiles(keySteps), suspects: locatedSuspects(suspects) };
  if (steadyState === undefined) return located;
  const facts = steadyState.facts.map(({ position, ...fact }) => ({
    ...fact,
    ...(position && { position: withCode(locateFrame({ column: 1, ...position })) }),
  }));
  return { steadyState: { ...steadyState, facts }, ...located };
}

/** Like `withSourceFiles`, for suspects. */
export function locatedSuspects(suspects: readonly Suspect[]): Suspect[] {
  const located = suspects.map(({ file, line, column = 1, ...evidence }) => ({
    ...withCode(atStatement(locateFrame({ file, line, column }))),
    ...evidence,
  }));
  // The frames of a violation are already located, so only now can one of them turn out to equal another suspect.
  return located.filter((one) => one === located.find(({ file, line }) => file === one.file && line === one.line));
}

/**
 * A frame can point to the end of a function or of a long call. The start of its last statement is more useful. Lines
 * that are nested in that statement are skipped, because they may never have run.
 */
function atStatement({ file, line }: SourcePosition): SourcePosition {
  const lines = sourceLinesOf(file).slice(0, line);
  if (lines.length < line || !WITHOUT_STATEMENT.test(lines.pop() ?? '')) return { file, line };
  const indentOf = (text: string): number => text.search(/\S/);
  const indent = indentOf(lines.findLast((text) => text.trim() !== '') ?? '');
  const index = lines.findLastIndex((text) => !WITHOUT_STATEMENT.test(text) && indentOf(text) <= indent);
  return { file, line: index < 0 ? line : index + 1 };
}

function withCode({ file, line }: SourcePosition): SourcePosition {
  const code = sourceLinesOf(file)[line - 1];
  return { file, line, ...(code !== undefined && { code: shorten(code.trim(), CODE_MAX) }) };
}

/** Returns the lines around the positions in a report, which must have been located. */
export function linesAround({ steadyState, keySteps, suspects }: KeyFindings): SourceLines {
  const files = new Map<string, Record<number, string>>();
  const ofLinks = keySteps.flatMap(({ source }) => (source ? [source, source.statement ?? source] : []));
  const ofFacts = steadyState?.facts.flatMap(({ position }) => position ?? []) ?? [];
  for (const { file, line } of [...ofFacts, ...ofLinks, ...suspects]) {
    const first = Math.max(1, line - CONTEXT_LINES);
    const texts = sourceLinesOf(file).slice(first - 1, line + CONTEXT_LINES);
    const numbered = texts.map((text, i) => [first + i, shorten(text, CODE_MAX)] as const);
    files.set(file, { ...files.get(file), ...Object.fromEntries(numbered) });
  }
  return Object.fromEntries(files);
}
