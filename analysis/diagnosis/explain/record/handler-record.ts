import type { Invariant, TraceLog } from '../../../../engine/index.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { DETERMINISM } from '../../repro/determinism.js';
import { executeRepro } from '../../repro/run-repro.js';
import { outcomeOf } from '../../shrink/outcome.js';
import { mostRelevant, searchBackwards } from '../data-flow/backward-search.js';
import { lineIn, withSource } from '../data-flow/call-site.js';
import { Dependencies } from '../data-flow/dependencies.js';
import { behaviourFact, writeFact } from '../data-flow/fact.js';
import { InvariantReads } from '../data-flow/invariant-reads.js';
import { EXPLAINED_EVENTS_MAX, recordSteps, type NodeState, type RecordedStep } from '../data-flow/recorded-steps.js';
import type { Path } from '../data-flow/state-reads.js';
import { StepHistory } from '../data-flow/step-history.js';
import { symptomsOf } from '../data-flow/symptoms.js';
import { unreadFieldsOf, watchCall } from '../data-flow/watched-call.js';
import { handlerChain } from '../handler-chain.js';
import { failingStep } from '../last-causes.js';
import { WITH_STATES, type ChainLink } from '../narrator.js';
import { overloadSteps } from '../overload-steps.js';
import { HandlerCandidates, type TracedFailure } from '../story/handler-candidates.js';
import type { FailingRepro } from '../suspect.js';
import { stepReader, type Recording, type Rerun, type RunRecord, type Step, type Witness } from './run-record.js';

const CAUSES_MAX = 20;

/** Traces a failure from the values that reveal it back to the steps that wrote them and the messages that carried them. */
export function recordHandlers(given: Omit<FailingRepro, 'failed'>): Recording {
  const { scenario, repro, options } = given;
  const failed = executeRepro(scenario, repro, { ...options, ...WITH_STATES });
  const failing = { ...given, failed };
  const last = (outcomeOf(failed).isLiveness ? null : failingStep(failed)) ?? failed.result.trace!.length;
  const untraced: Recording = {
    failing,
    last,
    chain: async (isOptional) => (isOptional ? [] : handlerChain(failing, last)),
  };
  const property = failed.violations[0]?.property;
  if (property === undefined || property === DETERMINISM || failed.result.events > EXPLAINED_EVENTS_MAX)
    return untraced;
  const invariants = (scenario.protocol.invariants ?? []) as readonly Invariant<object>[];
  const broken = invariants.find(({ name }) => name === property);
  const reads = broken && new InvariantReads(broken);
  const { run, steps } = recordSteps(scenario, repro, reads?.observer ?? null, { ...options, ...PURPOSE.observation });
  // A protocol that keeps state outside its nodes does not repeat its run, so the recording may be of another run.
  if (run.result.digest !== failed.result.digest) return untraced;
  const history = new StepHistory(steps, run.result.trace!);
  const runFacts = { nodes: nodesOf(run.scenario), protocol: scenario.protocol, bug: run.bug, host: options.host };
  const located = (link: ChainLink): ChainLink => {
    const step = history.stepAt(link.event);
    // A change of load or a growing queue happens at no node, and only borrows the event nearest to it.
    return step === undefined || link.at.length === 0 ? link : withSource(link, [behaviourFact(step)], runFacts);
  };
  const chain: Recording['chain'] = async (isOptional) => (await untraced.chain(isOptional)).map(located);
  const summary = overloadSteps(failed)?.map(located);
  if (summary !== undefined) return { failing, last, chain, summary };
  const symptoms = symptomsOf(failed, history, reads?.failed ?? []);
  const dependencies = new Dependencies(history, runFacts);
  const traced = { symptoms, leads: searchBackwards(symptoms, dependencies, history), history, runFacts, last };
  return { failing, last, chain, record: { ...failing, ...recordOf(traced, dependencies) } };
}

/** A handler can be executed again, so its reads, its writes and their lines are exact. */
function recordOf(traced: TracedFailure, dependencies: Dependencies): Omit<RunRecord, keyof FailingRepro> {
  const { symptoms, leads, history, runFacts, last } = traced;
  const { trace } = history;
  const steps = stepsOfCalls(history.steps, trace).filter(({ event }) => event.id <= last);
  const causes = new Map<Step, readonly Path[]>();
  for (const finding of mostRelevant(leads, symptoms, history, CAUSES_MAX, [])) {
    if ('missed' in finding) continue;
    const step = steps.find(({ event }) => event === finding.step.event);
    if (step !== undefined)
      causes.set(
        step,
        finding.facts.flatMap(({ paths = [] }) => paths),
      );
  }
  return {
    trace,
    last,
    steps,
    causes,
    candidates: (witnesses, required, isBackground) =>
      new HandlerCandidates(withCausesOf(witnesses, traced, dependencies), witnesses, required, isBackground),
    unreadBy: ({ event }) => unreadFieldsOf(history.stepAt(event.id)!, runFacts),
    lineOf: (event, focus = {}) => lineIn(watchCall(history.stepAt(event)!, runFacts, true, focus), focus),
    stalls: {
      steps: () => steps,
      rerun,
      execute: ({ event }, state, withStacks) =>
        watchCall({ ...history.stepAt(event.id)!, before: state as NodeState }, runFacts, withStacks),
    },
  };
}

/** Follows the writes of witnesses backwards, if they block a stall or remove a value. */
function withCausesOf(witnesses: readonly Witness[], traced: TracedFailure, dependencies: Dependencies): TracedFailure {
  const { symptoms, history } = traced;
  const writes = witnesses.flatMap(({ event, path, stage }) => {
    const step = history.stepAt(event.id);
    return step && path && (symptoms.isLiveness || stage?.name === 'removal')
      ? { fact: writeFact({ step, paths: [path] }, traced.last), weight: 1 }
      : [];
  });
  if (writes.length === 0) return traced;
  const leads = searchBackwards({ ...symptoms, leads: [...symptoms.leads, ...writes] }, dependencies, history);
  return { ...traced, leads };
}

const rerun: Rerun = (scenario, repro, options) => {
  const { run, steps } = recordSteps(scenario, repro, null, options);
  return { run, steps: stepsOfCalls(steps, run.result.trace!) };
};

function stepsOfCalls(calls: readonly RecordedStep[], trace: TraceLog): Step[] {
  const stepOf = stepReader(trace);
  const latest = new Map<string, RecordedStep['after']>();
  return calls.map(({ event, node, before, after }) => {
    const replaced = event.kind === 'start' ? (latest.get(node.id) ?? before) : before;
    latest.set(node.id, after);
    return { ...stepOf(event), state: { before: replaced, after }, given: before };
  });
}
