// Checks that a report's key steps are a story without holes. It uses neither the explainer's ranking nor its facts.
import { evidenceOf, operationsOf } from '../../analysis/diagnosis/explain/data-flow/operations.js';
import { recordSteps, type RecordedStep } from '../../analysis/diagnosis/explain/data-flow/recorded-steps.js';
import { watchCall, type RunFacts } from '../../analysis/diagnosis/explain/data-flow/watched-call.js';
import { KEY_STEPS_MAX } from '../../analysis/diagnosis/explain/story/key-steps.js';
import { informativeFields } from '../../analysis/diagnosis/explain/words.js';
import type { ChainLink } from '../../analysis/diagnosis/index.js';
import { scenarioOf } from '../../analysis/diagnosis/repro/run-repro.js';
import { hasFields } from '../../engine/content/plain.js';
import { faultNoteOf } from '../../engine/faults/fault-note.js';
import type { Plain, TraceEvent, TraceLog } from '../../engine/index.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { changesBetween } from '../../engine/trace/changes.js';
import type { ScenarioRun } from '../../harness/index.js';
import { nodesOf } from '../../harness/schema/nodes-of.js';
import type { Failure } from './claims/claim.js';
import { TraceReader } from './trace-reader.js';

/** A story that says how much it has left out makes no claim to be complete. */
const INCOMPLETE = /^left out: |^\d+ other faults?: /;

/** Returns the rules that the key steps of a failure of handlers break. */
export function holesIn(keySteps: readonly ChainLink[], { scenario, repro }: Failure): string[] {
  if (keySteps.length > KEY_STEPS_MAX) return [`${keySteps.length} steps`];
  const isOfHandlers = nodeKindOf(scenario.protocol).explainedBy !== 'causes';
  if (!isOfHandlers || keySteps.some(({ says }) => INCOMPLETE.test(says))) return [];
  const { plan: _, ...rest } = repro;
  const { run, steps } = recordSteps(scenarioOf(scenario, repro), rest, null, {});
  const trace = run.result.trace!;
  const shown = new Set(keySteps.flatMap(({ event, events = [] }) => [event, ...events]));
  const facts = { nodes: nodesOf(run.scenario), protocol: run.scenario.protocol, bug: run.bug, host: undefined };
  return [
    ...missingFaults(keySteps, trace).map(({ id }) => `the fault at event ${id}`),
    ...missingOperations(shown, run).map((index) => `the operation ${index}`),
    ...missingSenders(keySteps, shown, trace)
      .filter(({ event }) => steps.some((step) => step.event.id === event && hasDecisiveField(step, facts)))
      .map(({ says }) => `the sender of "${says}"`),
  ];
}

/** A fault that fires again shares the line of its first firing, and a partition's line has its healing. */
function missingFaults(keySteps: readonly ChainLink[], trace: TraceLog): TraceEvent[] {
  const told = new Set(keySteps.map(({ event }) => trace.event(event).why));
  const last = Math.max(...keySteps.map(({ event }) => event));
  return [...trace.events(['fault'])].filter((fault) => {
    const kind = faultNoteOf(fault).action?.do ?? 'heal';
    return fault.name === 'begin' && fault.id < last && kind !== 'heal' && !told.has(fault.why);
  });
}

/** An operation is shown by its request, the arrival of that request, or the step that answered it. */
function missingOperations(shown: ReadonlySet<number>, run: ScenarioRun): number[] {
  const trace = run.result.trace!;
  const last = Math.max(...shown);
  const arrivals = Map.groupBy(trace.events(['deliver']), ({ cause }) => cause);
  const [named] = evidenceOf(run).slice(-1);
  return operationsOf({ trace }).flatMap(({ index, requests, end }) => {
    const isRequired = !hasWorkload(run.scenario.clients) || index === named;
    const reply = end === undefined || end.cause === 0 ? undefined : trace.event(end.cause);
    const answer = reply?.kind === 'deliver' ? [trace.event(reply.cause).cause] : [];
    const events = [...requests.flatMap(({ id }) => [id, ...(arrivals.get(id) ?? []).map((one) => one.id)]), ...answer];
    return isRequired && (requests[0]?.id ?? last) < last && !events.some((id) => shown.has(id)) ? index : [];
  });
}

/** The line of a routine exchange, such as an undisturbed election, stands for all its messages. */
function missingSenders(keySteps: readonly ChainLink[], shown: ReadonlySet<number>, trace: TraceLog): ChainLink[] {
  const reader = new TraceReader(trace);
  const originOf = (event: number): number => reader.originOf(trace.event(event)).id;
  const routine = keySteps.filter(({ says }) => says.includes(' routine message')).map(({ event }) => originOf(event));
  return keySteps.filter(({ event, message }) => {
    const { kind, cause } = trace.event(event);
    if (kind !== 'deliver' || message === undefined) return false;
    const sender = trace.event(cause).cause;
    const isOfNode = sender > 0 && ['start', 'deliver', 'timer', 'sync'].includes(trace.event(sender).kind);
    const isOfClient = trace.event(event).name!.startsWith('request:');
    return isOfNode && !isOfClient && !shown.has(sender) && !routine.includes(originOf(event));
  });
}

/** True if a step would do something else, and not just nothing, if one number of its message were one higher. */
function hasDecisiveField(step: RecordedStep, facts: RunFacts): boolean {
  const message = step.args[0] as Plain;
  const sender = step.args[1];
  const actionsFor = (received: unknown): string => {
    const { before, state, effects } = watchCall({ ...step, args: [received, sender] }, facts);
    if (effects.some(({ kind }) => kind === 'throw')) return '';
    const outputs = effects.filter(({ kind }) => kind !== 'timer').map(({ name }) => name);
    return [...outputs, ...changesBetween(before, state).map(({ path }) => path[1])].join();
  };
  if (!hasFields(message)) return false;
  const actual = actionsFor(message);
  return informativeFields(message).some(([name, value]) => {
    const other = typeof value === 'number' ? actionsFor({ ...message, [name]: value + 1 }) : '';
    return other !== '' && other !== actual;
  });
}
