import type { TraceEvent, TraceLog } from '../../../engine/index.js';
import type { CodeUse } from '../../../engine/stack-frames.js';
import { positionOf } from '../data-flow/call-site.js';
import { occasionOf } from '../facts/proven-fact.js';
import type { ChainLink } from '../narrator.js';
import { isInTestHarness, type Suspect } from '../suspect.js';
import type { CodePositions } from './code-positions.js';
import type { Statements } from './statements.js';

/** The evidence from the story of a failure of programs. */
export interface TracedPrograms {
  /** The steps of the story, with the most relevant first. */
  readonly ranked: readonly ChainLink[];
  readonly statements: Statements;
  readonly code: CodePositions;
  /** The id of the event in which the failure showed. */
  readonly last: number;
}

const USES: Readonly<Record<CodeUse | 'other', string>> = {
  query: 'sends a query',
  statement: 'sends a query',
  file: 'uses a file',
  mark: 'records a mark',
  other: 'runs',
};

/** The order of weak suspects. A client's line and a mark only observe the failure. */
const RANK = { usesData: 0, runs: 1, observes: 2 } as const;

/** Returns the lines of the most relevant steps, except for those of tests. */
export function guessedLines({ ranked, statements, code }: TracedPrograms, trace: TraceLog): Suspect[] {
  const lines = ranked.flatMap(({ event, source }) => {
    if (source === undefined) return [];
    const position = positionOf(source.statement ?? source);
    if (isInTestHarness(position)) return [];
    const sent = statements.has(event) ? trace.event(trace.event(event).cause) : undefined;
    const step = trace.event(sent?.cause ?? event);
    const use = code.uses.get(step.id)?.find(({ file, line }) => file === position.file && line === position.line)?.use;
    const [table] = sent?.decoded?.flatMap(({ tables = [] }) => tables) ?? [];
    const action =
      table === undefined ? `${USES[use ?? 'other']} when ${occasionOf(step)}` : `queries ${table} from ${step.node}`;
    const usesData = table !== undefined || step.files !== undefined || step.statements !== undefined;
    const rank = use === 'mark' || isClient(step) ? RANK.observes : usesData ? RANK.usesData : RANK.runs;
    return { suspect: { ...position, says: action, event, isWeak: true }, rank };
  });
  return lines.sort((a, b) => a.rank - b.rank).map(({ suspect }) => suspect);
}

function isClient({ node }: TraceEvent): boolean {
  return /^c\d+$/.test(node ?? '');
}
