import { columnsOf } from '../../base/terminal-width.js';
import { formatMillis } from '../../base/format-time.js';
import type { ConsistencyResult, LevelVerdict } from '../consistency/consistency.js';
import type { Unjudged } from '../consistency/finding.js';
import type { LevelEvidence } from '../consistency/evidence.js';
import { consistencyLevels, type ConsistencyLevel } from '../consistency/levels.js';
import { describeImplication } from '../lattice.js';
import { counted } from '../values.js';
import { drawBars } from './bars.js';
import { formatVerdict, type FormatOptions } from './format-verdict.js';
import { mark, painter, type Painter } from './paint.js';
import { describeExhaustion } from './exhaustion.js';

const COLUMNS_MAX = 120;
const NAME_WIDTH = 20;

const BROKEN_NAMED = 3;
const OTHER_OPERATIONS = 'only checked for reads and writes, and this history has other operations';

/**
 * Formats a consistency result as text: a table of the levels if several were requested, followed by the evidence for
 * each violation.
 */
export function formatConsistency(result: ConsistencyResult, options: FormatOptions = {}): string {
  const paint = painter(options.colour === true);
  const totals = paint.dim(`${counted(result.operations, 'operation')}, model ${result.model}`);
  const lines: string[] = [];
  const [only] = result.levels;
  if (result.levels.length > 1) {
    lines.push(
      `${mark(result.verdict, paint)} ${headline(result)}   ${totals}`,
      ...result.levels.filter(({ unjudged }) => unjudged !== 'operations').map((one) => row(one, paint)),
      ...ofOtherOperations(result, paint, options.columnsMax ?? COLUMNS_MAX),
      ...measured(result, paint),
    );
  } else if (only !== undefined && only.verdict !== 'violation') {
    const open = only.unjudged === undefined ? '' : ` undecided: ${whyUndecided(only.unjudged, only)}`;
    lines.push(
      `${mark(only.verdict, paint)} ${only.level}${open}   ${totals}`,
      ...(isMeasured(only.level) ? measured(result, paint) : []),
    );
  }
  for (const one of result.levels) {
    if (one.verdict !== 'violation' || one.follows !== undefined) continue;
    if (one.level === 'linearizable' && result.linearizability !== undefined)
      lines.push(formatVerdict(result.linearizability, options));
    else lines.push(...violation(one, paint, totals, options.columnsMax ?? COLUMNS_MAX));
  }
  return lines.join('\n');
}

function isMeasured(level: ConsistencyLevel): boolean {
  return level === 'bounded-staleness' || level === 'eventual' || level === 'strong-eventual';
}

/** Names the weakest violated levels and the strongest levels that hold. */
function headline({ verdict, strongest, levels }: ConsistencyResult): string {
  if (verdict === 'ok') return `holds: ${strongest.join(', ')}`;
  const broken = levels.filter((one) => one.verdict === 'violation' && one.follows === undefined);
  const named = broken.slice(0, BROKEN_NAMED).map(({ level }) => level);
  const more = broken.length > named.length ? ` and ${broken.length - named.length} more` : '';
  const what = verdict === 'violation' ? `not ${named.join(', ')}${more}` : 'undecided';
  if (strongest.length > 0) return `${what}; strongest that holds: ${strongest.join(', ')}`;
  return `${what}; no level ${levels.every((one) => one.verdict === 'violation') ? 'holds' : 'is known to hold'}`;
}

/**
 * Explains why a level is undecided. If available, the explanation includes the resources used and the longest order
 * found.
 */
export function whyUndecided(unjudged: Unjudged, { spent, longest }: Partial<LevelVerdict> = {}): string {
  if (unjudged === 'operations') return `it is ${OTHER_OPERATIONS}`;
  if (unjudged === 'hidden') return 'the results do not reveal which updates each read saw';
  if (unjudged === 'no-late-reads') return 'there are no reads after the last write completed';
  const order = longest && `; the longest order found has ${longest.operations} of ${longest.of} operations`;
  return `${describeExhaustion(unjudged, spent)}${order ?? ''}`;
}

/**
 * Formats a single table entry for all levels that cannot be checked because the history has operations other than
 * reads and writes.
 */
function ofOtherOperations({ levels }: ConsistencyResult, paint: Painter, columnsMax: number): string[] {
  const names = levels.filter(({ unjudged }) => unjudged === 'operations').map(({ level }) => level);
  if (names.length === 0) return [];
  const lines = [''];
  for (const [i, name] of names.entries()) {
    const text = `${name}${i === names.length - 1 ? '' : ', '}`;
    if (columnsOf(`    ${lines.at(-1)}${text}`) > columnsMax) lines.push('');
    lines[lines.length - 1] += text;
  }
  const [first = '', ...rest] = lines.map((line) => line.trimEnd());
  return [
    `  ${mark('undecided', paint)} ${first}`,
    ...rest.map((line) => `    ${line}`),
    paint.dim(`    ${names.length === 1 ? 'is' : 'are'} ${OTHER_OPERATIONS}`),
  ];
}

function row(one: LevelVerdict, paint: Painter): string {
  const { level, verdict, follows, unjudged } = one;
  const why =
    unjudged !== undefined
      ? whyUndecided(unjudged, one)
      : follows === undefined
        ? consistencyLevels[level].says
        : describeImplication(verdict, follows);
  return `  ${mark(verdict, paint)} ${level.padEnd(NAME_WIDTH)} ${paint.dim(why)}`;
}

function measured({ staleness, convergence }: ConsistencyResult, paint: Painter): string[] {
  const lines: string[] = [];
  if (staleness !== null) {
    const { staleReads, reads, versions, us } = staleness;
    const worst =
      staleReads === 0
        ? ''
        : `; the worst by at least ${versions} version${versions === 1 ? '' : 's'} and ${formatMillis(us)}`;
    lines.push(paint.dim(`  ${staleReads} of ${reads} reads were stale${worst}`));
  }
  if (convergence !== null && convergence.keysRead > 0) {
    const { keysRead, keys, us } = convergence;
    lines.push(
      paint.dim(
        `  ${keysRead} of ${keys} keys were read after their last write; ${us === 0 ? 'all those reads returned the final value' : `the last outdated read began ${formatMillis(us)} after it`}`,
      ),
    );
  }
  return lines;
}

function violation(one: LevelVerdict, paint: Painter, totals: string, columnsMax: number): string[] {
  const head = `${paint.bad('✗')} not ${one.level}   ${totals}`;
  const { evidence } = one;
  if (evidence === undefined) return [head];
  const drawn = { part: evidence.operations, cut: Infinity, fitsNowhere: -1, why: '' };
  return [head, ...drawBars(drawn, paint, columnsMax), ...because(evidence, paint)];
}

function because({ pattern, says, steps, operations, minimal }: LevelEvidence, paint: Painter): string[] {
  const size = paint.dim(
    `  ${counted(operations.length, 'operation')}${minimal ? ', none of which can be removed' : ''}`,
  );
  if (steps.length === 0) return [`  ${paint.bad(pattern)}: ${says}`, size];
  const texts = new Map(operations.map((operation) => [operation.id, operation.text]));
  return [
    `  ${paint.bad(pattern)}: these ordering constraints form a cycle`,
    ...steps.map(
      (step) =>
        `    ${texts.get(step.from) ?? String(step.from)}  →  ${texts.get(step.to) ?? String(step.to)}   ${paint.dim(step.says)}`,
    ),
    size,
  ];
}
