import { isFault } from '../../../engine/control/intervention.js';
import type { TraceLayout, TraceLevel } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { addedReport } from '../../../analysis/report/json/added-report.js';
import { checksReport } from '../../../analysis/report/json/checks-report.js';
import { publishedReport } from '../../../analysis/report/json/published-report.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { measuredParts } from '../../../analysis/report/model/parts.js';
import { storyOf, storyOfFaults, STORY_KINDS } from '../../../analysis/report/model/story.js';
import { serviceOf, summaryOf, type ScenarioRun, type Settings } from '../../../harness/index.js';
import { disabledBugOfRun } from '../../../harness/check/disabled-bug.js';
import { notesOfRun } from '../../../harness/run/notes.js';
import { fuzzerNotes, planNotes } from '../../../harness/run/plan-notes.js';
import { clientsOf } from '../../../harness/run/run.js';
import { partOfNode } from '../../../engine/layout/parts-of.js';
import { timeSpent } from '../../../harness/run/time-spent.js';
import { traceLayout } from '../../../harness/run/trace-layout.js';
import { tornElementNotes } from '../../../analysis/diagnosis/explain/story/crash-in-words.js';
import { lastCauses } from '../../../analysis/diagnosis/explain/last-causes.js';
import type { ChainLink } from '../../../analysis/diagnosis/explain/narrator.js';
import { operationStory } from '../../../analysis/diagnosis/explain/programs/operation-story.js';
import { relatedSteps } from '../../../analysis/diagnosis/explain/programs/relevance.js';
import { evidenceDrawing } from './evidence-drawing.js';
import { silently } from './execution-mode-note.js';
import { writeOutputs, type Outputs } from './run-outputs.js';

/** Writes a run's output files and builds its report. The page of a failure runs it again, so programs need a macrotask. */
export function reportOf(
  run: ScenarioRun,
  settings: Settings,
  level: TraceLevel,
  outputs: Outputs,
  lines: { readonly reproduce: string; readonly look: string },
): RunReport {
  const written = writeOutputs(run, settings, level, outputs, lines.reproduce);
  const { scenario, result } = run;
  const workload = summaryOf(run);
  const { operations: total, ok, failed, unknown, served, inFlight } = workload;
  // The threshold of an outage may need a run without faults, whose output would repeat that of the handlers.
  const service = silently(() => serviceOf(run));
  const added = addedReport(run.added);
  const { sent, delivered, dropped, bytes, syncs } = result.statistics;
  const layout = traceLayout(scenario);
  const { ofOperation, ...timeline } = timelineOf(run, layout);
  const hasCpu = (node: string): boolean => partOfNode(scenario.protocol, node)?.cpu !== undefined;
  return {
    kind: 'scenario',
    scenario: scenario.name,
    summary: scenario.summary,
    protocol: scenario.protocol.name,
    seed: run.seed,
    ...(run.bug === undefined ? {} : { bug: run.bug }),
    nodes: typeof scenario.nodes === 'number' ? scenario.nodes : scenario.nodes.length,
    clients: clientsOf(scenario, run.added).length,
    outcome: run.outcome,
    verdict: run.verdict,
    expected: run.expected,
    expects: typeof scenario.expects === 'object' ? `a violation of ${scenario.expects.violation}` : 'ok',
    digest: result.digest,
    events: result.events,
    virtualTimeUs: result.virtualTime,
    violations: run.violations,
    undecided: run.undecided,
    marks: Object.fromEntries([...result.marks].sort(([a], [b]) => (a < b ? -1 : 1))),
    ...checksReport(run),
    properties: run.properties.map(({ property, verdict, says }) => ({ property, verdict, says: says ?? null })),
    operations: { total, ok, failed, unknown, served, inFlight },
    ...(service && { service }),
    throughput: workload.throughput,
    latencies: result.latencies,
    latency: workload.latency,
    ...(layout && { parts: measuredParts(layout, result.parts).map(({ termName: _, ...part }) => part) }),
    ...(outputs.slowest === true && { timeSpent: timeSpent(result.trace!.events(), hasCpu) }),
    availability: workload.phases,
    messages: { sent, delivered, dropped, bytes, notUnderstood: Object.fromEntries(result.notUnderstood) },
    syncs,
    faults: faultsInjected(run),
    ...(added === undefined ? {} : { added }),
    ...timeline,
    ...(scenario.teaches === undefined ? {} : { teaches: scenario.teaches }),
    ...publishedReport(scenario),
    ...causesOf(run, ofOperation),
    drawing: evidenceDrawing(run, { colour: outputs.colour, columnsMax: outputs.columns }),
    ...lines,
    ...written,
    ...notesReport(run, outputs.notes ?? []),
  };
}

interface Timeline extends Pick<RunReport, 'story' | 'hasHandlerOutput'> {
  /** For a failure of programs, the story of the failing operation. */
  readonly ofOperation: readonly ChainLink[] | undefined;
}

function timelineOf(run: ScenarioRun, layout: TraceLayout | undefined): Timeline {
  const { scenario, result } = run;
  const hasPrograms = nodeKindOf(scenario.protocol).boot !== undefined;
  const hasHandlerOutput = !hasPrograms && result.trace?.hasOutput === true;
  const storyKinds = hasPrograms || hasHandlerOutput ? undefined : STORY_KINDS;
  const isFailureOfPrograms = hasPrograms && run.verdict === 'violation' && result.trace !== null;
  const ofOperation = isFailureOfPrograms ? operationStory(run) : undefined;
  // A server prints many lines in each step, and the story of the operation says more than any twelve of them.
  const related = ofOperation ? new Set<number>() : isFailureOfPrograms ? relatedSteps(run) : undefined;
  const traced = result.trace && storyOf(result.trace.events(storyKinds), layout, related, result.formerLeaders);
  return { story: traced ?? storyOfFaults(result), ...(hasHandlerOutput && { hasHandlerOutput }), ofOperation };
}

function notesReport(run: ScenarioRun, ofCommand: readonly string[]): Pick<RunReport, 'notes' | 'settingNotes'> {
  const ofFuzzer = fuzzerNotes(run);
  const ofTheorem = theoremNotes(run);
  const notes = [
    ...ofCommand,
    ...harmlessBugNote(run),
    ...planNotes(run, ofFuzzer),
    ...ofTheorem,
    ...tornElementNotes(run),
    ...notesOfRun(run),
  ];
  const settingNotes = [...ofFuzzer, ...ofTheorem];
  return { notes, ...(settingNotes.length > 0 && { settingNotes }) };
}

/** Says that no protocol can avoid a violation. The visualizer leaves this to its last caption. */
export function theoremNotes({ violations: [violation], scenario, bug }: ScenarioRun): string[] {
  const invariant = scenario.protocol.invariants?.find(({ name }) => name === violation?.property);
  return bug === undefined && invariant?.impossibility !== undefined ? [invariant.impossibility] : [];
}

/** The number of events leading up to a violation that are shown in the report. */
const CAUSES_MAX = 6;

/** Returns the last steps before a violation, provided that the protocol has annotated those steps with marks. */
function causesOf(run: ScenarioRun, ofOperation: readonly ChainLink[] | undefined): Pick<RunReport, 'causes'> {
  if (run.verdict !== 'violation' || run.result.trace === null) return {};
  const causes = ofOperation ?? lastCauses(run, CAUSES_MAX);
  const isInformative =
    ofOperation !== undefined || causes.filter(({ at, did }) => did !== '' && !/^c\d+$/.test(at[0] ?? '')).length > 1;
  return isInformative ? { causes: causes.map(({ event, time, says }) => ({ event, time, says })) } : {};
}

/** If an enabled planted bug caused no violation, returns a note that names a scenario that exposes it. */
function harmlessBugNote(run: ScenarioRun): string[] {
  const { scenario, verdict, bug } = run;
  if (bug === undefined || verdict !== 'ok' || disabledBugOfRun(run).length > 0) return [];
  const planted = scenario.protocol.bugs[bug];
  if (!planted?.scenario || planted.scenario === scenario.name) return [];
  return [`${bug} caused no violation in this run; ${planted.scenario} is designed to expose it`];
}

function faultsInjected({ result, added: { interventions = [] } }: ScenarioRun): number {
  const unused = new Set(result.unusedInterventions.map(({ intervention }) => intervention));
  return result.struckFaults.length + interventions.filter((one) => isFault(one) && !unused.has(one)).length;
}
