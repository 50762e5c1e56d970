import { counted } from '../../../../checkers/values.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import type { StepHistory } from '../data-flow/step-history.js';
import { markInWords } from '../../event-in-words.js';
import { linkOf, type ChainLink } from '../narrator.js';

/**
 * Finds the uneventful exchanges, such as an election: a node's timer records a mark, messages follow, and the node
 * records another mark. Such an exchange is routine unless one of its steps is eventful or disturbed.
 *
 * @returns for each routine step among the candidates, the one link that summarizes its exchange
 */
export function routineLinks(
  candidates: readonly RecordedStep[],
  eventful: ReadonlySet<RecordedStep>,
  history: StepHistory,
): Map<RecordedStep, ChainLink> {
  const markOf = ({ event }: RecordedStep) => history.caused(event.id, 'mark').at(-1);
  const links = new Map<RecordedStep, ChainLink>();
  for (const [start, steps] of Map.groupBy(candidates, (step) => startOf(step, history))) {
    if (start.event.kind !== 'timer' || markOf(start) === undefined || steps.length < 2) continue;
    if (steps.some((step) => eventful.has(step) || history.isDisturbed(step))) continue;
    const marked = steps
      .filter((step) => step !== start && step.node.id === start.node.id && markOf(step) !== undefined)
      .sort((a, b) => a.event.id - b.event.id);
    const end = marked.findLast(({ event }) => event.role !== undefined) ?? marked[0];
    if (end === undefined) continue;
    const between = history.steps.filter(({ event }) => event.id > start.event.id && event.id <= end.event.id);
    const count = between.filter((step) => startOf(step, history) === start).length;
    const did = `timer ${start.event.name} fires; after ${counted(count, 'routine message')}, ${markInWords(markOf(end)!)}`;
    const link = linkOf({ event: end.event.id, time: end.event.time, at: [end.node.id], did });
    for (const step of steps) if (step.event.id <= end.event.id) links.set(step, link);
  }
  return links;
}

/** Follows a step's message back to the timer, request or start that began the exchange. */
function startOf(step: RecordedStep, history: StepHistory): RecordedStep {
  let start = step;
  while (start.event.kind === 'deliver' && history.causeOf(start.event) !== undefined)
    start = history.causeOf(start.event)!;
  return start;
}
