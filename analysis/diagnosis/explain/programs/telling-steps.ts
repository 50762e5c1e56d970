import { hasFields } from '../../../../engine/content/plain.js';
import type { Plain, TraceEvent } from '../../../../engine/index.js';
import { outputLines } from '../../../../engine/trace/console-output.js';
import type { ScenarioRun } from '../../../../harness/index.js';

/** The relevance of a step that recorded a mark or printed a line, relative to the event in which the failure showed. */
const WEIGHT = { subject: 0.95, rareMark: 0.85, rareOutput: 0.7, lastMark: 0.6 } as const;
/** A mark or a line that occurs more often than this on one node is routine. */
const RARE_MAX = 3;

/**
 * Rates the steps in which programs said what they were doing. State is opaque, so such a step may be a cause although
 * no message connects it to the failure, as when a timer evicts the key that is missing later.
 *
 * @param last the id of the event in which the failure showed
 */
export function tellingSteps(run: ScenarioRun, last: number): (readonly [step: number, weight: number])[] {
  const routine = markGroups(run, last).filter((same) => same.length > RARE_MAX);
  return [...unusualSteps(run, last), ...routine.map((same) => [same.at(-1)!.cause, WEIGHT.lastMark] as const)];
}

/** Rates the steps up to `last` whose marks or output are rare, or concern the violation. */
export function unusualSteps(run: ScenarioRun, last: number): (readonly [step: number, weight: number])[] {
  const rated = subjectMarks(run, last).map(({ cause }): readonly [number, number] => [cause, WEIGHT.subject]);
  for (const same of markGroups(run, last))
    if (same.length <= RARE_MAX) for (const { cause } of same) rated.push([cause, WEIGHT.rareMark]);
  const lines = [...run.result.trace!.events(['deliver', 'timer', 'invoke'])]
    .filter(({ id }) => id <= last)
    .flatMap((step) =>
      outputLines(step).map((line) => ({ id: step.id, key: `${step.node} ${line.replace(/\d+/g, '0')}` })),
    );
  for (const same of Map.groupBy(lines, ({ key }) => key).values())
    if (same.length === 1) rated.push([same[0]!.id, WEIGHT.rareOutput]);
  return rated;
}

/** Returns the marks with a value that the violation names, such as the id of a lost message, unless it is common. */
export function subjectMarks(run: ScenarioRun, last: number): TraceEvent[] {
  const words = new Set(run.violations[0]!.message.split(/[^\w.-]+|\.(?!\d)/));
  return markGroups(run, last).flatMap((same) => {
    const named = same.filter(({ body }) => scalarsOf(body).some((value) => words.has(value)));
    return named.length <= RARE_MAX ? named : [];
  });
}

/** Groups the marks up to a step by their node and name. */
function markGroups({ result }: ScenarioRun, last: number): TraceEvent[][] {
  const marks = [...result.trace!.events(['mark'])].filter(({ cause }) => cause <= last);
  return [...Map.groupBy(marks, ({ node, name }) => `${node} ${name}`).values()];
}

function scalarsOf(detail: Plain): string[] {
  const values = hasFields(detail) ? Object.values(detail) : [detail];
  return values.flatMap((value) => (typeof value === 'string' || typeof value === 'number' ? String(value) : []));
}
