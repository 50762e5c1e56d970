import { counted } from '../../checkers/values.js';
import type { Violation } from '../../engine/index.js';
import { listed } from '../../protocols/parts/narration.js';
import type { Draft } from './caption.js';
import { readEvidence } from './evidence.js';
import { narratedConclusion } from './narration-input.js';
import { describeOperation } from './operations.js';
import { attempt, narrationOf, perRun } from './protocol-views.js';
import type { RunModel } from './run-model.js';

const violationsOf = perRun((model) => model.record.footer.violations.map((one) => violationCaption(model, one)));

/** Returns the caption of the first violation at a position, or of the last event, which always states the result. */
export function resultCaption(model: RunModel, at: number): Draft | null {
  const violations = violationsOf(model);
  const own = violations.find(([position]) => position === at)?.[1] ?? null;
  if (own !== null || at < model.events.length - 1) return own;
  return { ...(violations[0]?.[1] ?? { kind: 'conclusion', text: conclusionOf(model), nodes: [] }), isDecisive: false };
}

function conclusionOf(model: RunModel): string {
  const { record, operations, roles, nodes, parts } = model;
  const [warning] = record.footer.warnings ?? [];
  if (warning !== undefined) return `The run ends with no violation, but ${warning}`;
  const images = model.states.at(model.events.length - 1);
  const isPaused = [...images.values()].some(({ status }) => status === 'paused');
  const own =
    record.narration?.conclusion ?? attempt(() => narratedConclusion(model, (node) => narrationOf(model, node)));
  // A conclusion may state a guarantee that a planted bug has removed, and takes a paused node for a running one.
  if (own !== undefined && record.header.bug === undefined && !isPaused) return own;
  const leaders = (parts.length > 0 ? [] : nodes).flatMap((node) => {
    const { status, role } = images.get(node)!;
    return status === 'up' && role !== null && roles.get(role.name)?.leads === true
      ? `${node} is the ${role.name}`
      : [];
  });
  const completed = operations.filter(({ outcome }) => outcome === 'ok').length;
  const facts = [
    ...(leaders.length === 1 ? leaders : []),
    ...(operations.length > 0 ? [`clients completed ${completed} of ${counted(operations.length, 'request')}`] : []),
  ];
  const verdict = record.footer.verdict === 'ok' ? 'The run ends with no violation found' : 'The run ends undecided';
  return facts.length === 0 ? verdict : `${verdict}: ${facts.join(', and ')}`;
}

function violationCaption(model: RunModel, violation: Violation): readonly [number, Draft] {
  const { property, message, evidence, node } = violation;
  const { lessons = {} } = narrationOf(model, node ?? '');
  // With a planted bug, the violation says nothing about the protocol itself.
  const lesson =
    Object.hasOwn(lessons, property) && model.record.header.bug === undefined ? `. ${lessons[property]}` : '';
  const draft = (text: string): Draft => ({
    kind: 'violation',
    text: text + lesson,
    isDecisive: true,
    nodes: node === undefined ? [] : [node],
  });
  const at = model.placeOf(violation);
  if (!message.startsWith('not ')) {
    const detail = message.replace(`${property}: `, '');
    return [
      at,
      draft(`The property “${property}” ${detail.startsWith('does not') ? detail : `is violated: ${detail}`}`),
    ];
  }
  // A checker's message only names the consistency level, as in `not linearizable (key x)`.
  const verdict = `The history is ${message.split(/:| \(/)[0]}`;
  const named = readEvidence(evidence).operations ?? [];
  const operations = model.operations.filter(({ invoke }) => named.includes(invoke));
  if (operations.length === 0) return [at, draft(verdict)];
  const texts = operations.map((operation) => `“${describeOperation(operation)}”`);
  return [at, draft(`${verdict}: no valid order explains ${listed(texts)}`)];
}
