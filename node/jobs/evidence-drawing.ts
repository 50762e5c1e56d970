import type { Judgement } from '../../checkers/index.js';
import { isComposed } from '../../engine/parts/parts-of.js';
import type { ScenarioRun } from '../../harness/index.js';

/**
 * Draws the evidence of a run's failed history checks for the terminal, or returns null if there is none. In a composed
 * system, it draws the clients' history and that of the first failing copy of each part, each under a heading.
 */
export function evidenceDrawing(run: ScenarioRun, options: Parameters<Judgement['text']>[0]): string | null {
  const { judgement, boundaries = [] } = run;
  if (!isComposed(run.scenario.protocol)) return hasEvidence(judgement) ? judgement.text(options) : null;
  const failed = boundaries.filter((boundary) => hasEvidence(boundary.judgement));
  const histories = [
    ...(hasEvidence(judgement) ? [{ heading: "the clients' operations", judgement }] : []),
    ...failed
      .filter(({ part }, i) => failed[i - 1]?.part !== part)
      .map((boundary) => ({ heading: `the calls to ${boundary.copy}`, judgement: boundary.judgement! })),
  ];
  // The first line of each drawing is a verdict, which the report has already given.
  const lines = histories.flatMap((one) => ['', one.heading, ...one.judgement.text(options).split('\n').slice(1)]);
  return lines.length === 0 ? null : lines.join('\n');
}

function hasEvidence(judgement: Judgement | null): judgement is Judgement {
  return judgement !== null && judgement.verdict !== 'ok' && judgement.isUnanswered !== true;
}
