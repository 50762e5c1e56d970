import { RUNTIME_VERSION } from '../stored/runtime-version.js';
import type { TraceFooter, TraceHeader, TraceLevel } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { notCheckedIn } from '../check/coverage.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import type { Settings } from '../schema/settings.js';
import { VERSION } from '../version.js';
import { disabledBugOfRun } from '../check/disabled-bug.js';
import { clientsOf } from './run.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { traceLayout, withTwins } from './trace-layout.js';
import { stateText } from '../schema/state/state-lines.js';
import { definedFields } from '../../base/maps.js';
import { readTrace, type TraceFile } from '../../engine/trace/file.js';
import { withCodes } from '../stored/earlier-codes.js';
import { evidenceOf } from '../verdict/evidence.js';
import { gapFinding } from '../verdict/finding.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../verdict/outcome.js';
import { totalsOfGaps } from '../verdict/run-evidence.js';

/** Returns the header record for this run's trace file. */
export function traceHeader(run: ScenarioRun, settings: Settings, level: TraceLevel): TraceHeader {
  const { scenario } = run;
  const { onMessage, roles, termName } = scenario.protocol;
  const layout = traceLayout(scenario, run.result.byzantine);
  return {
    format: 'splitbrain-trace',
    version: 1,
    by: VERSION,
    scenario: scenario.name,
    ...(scenario.file === undefined ? {} : { file: scenario.file }),
    protocol: scenario.protocol.name,
    ...definedFields(scenario.protocol, ['forkOf']),
    seed: run.seed,
    ...(run.bug === undefined ? {} : { bug: run.bug }),
    settings,
    ...(scenario.plan === undefined ? {} : { plan: scenario.plan }),
    ...stateFields(scenario),
    ...(Object.keys(run.added).length === 0 ? {} : { added: run.added }),
    runtimeVersion: RUNTIME_VERSION,
    ...(run.result.hostEnvironment && { recordedWith: run.result.hostEnvironment }),
    ...(nodeKindOf(scenario.protocol).isRealTime === true && { realTime: true }),
    level,
    nodes: withTwins(nodesOf(scenario), run.result.byzantine),
    clients: clientsOf(scenario, run.added),
    messageTypes: Object.keys(onMessage),
    ...(roles !== undefined && { roles }),
    ...(termName !== undefined && { termName }),
    ...(layout !== undefined && { layout }),
  };
}

function stateFields({
  state,
  givenState,
}: Scenario): Pick<TraceHeader, 'state' | 'stateAssumption' | 'stateUnseenEvents' | 'stateConflicts'> {
  if (givenState === undefined) return {};
  const { assumption, unseenEvents, violations = [] } = givenState;
  const conflicts = violations.flatMap(({ entries = [] }) => entries);
  return {
    state: stateText(state!),
    ...(assumption !== undefined && { stateAssumption: assumption }),
    ...(unseenEvents !== undefined && { stateUnseenEvents: unseenEvents }),
    ...(conflicts.length > 0 && { stateConflicts: conflicts }),
  };
}

/** Returns the footer record for this run's trace file. */
export function traceFooter(run: ScenarioRun): TraceFooter {
  const notChecked = [...disabledBugOfRun(run), ...notCheckedIn(run.coverage)];
  const questions = run.warnings.flatMap(({ isQuestion, message }) => (isQuestion ? message : []));
  const parts = run.result.parts?.map(({ name, windows, total, healthChecks }) => ({
    name,
    windows,
    total,
    ...(healthChecks && { healthChecks }),
  }));
  const { expects } = run.scenario;
  return withWhyUndecided({
    digest: run.result.digest,
    events: run.result.events,
    virtualTimeUs: run.result.virtualTime,
    ending: run.result.ending,
    verdict: run.verdict,
    violations: run.violations.map(({ kind: _, ...recorded }) => recorded),
    marks: Object.fromEntries(run.result.marks),
    ...(notChecked.length === 0 ? {} : { notChecked }),
    ...(run.verdict === 'ok' && run.stalls.length > 0 && { stalls: run.stalls.map(({ message }) => message) }),
    ...(run.verdict === 'ok' && run.warnings.length > 0 && { warnings: run.warnings.map(({ message }) => message) }),
    ...(run.verdict === 'ok' && questions.length > 0 && { questions }),
    ...(run.verdict === 'ok' && typeof expects === 'object' && { missingViolation: expects.violation }),
    ...(parts !== undefined && { parts }),
  });
}

/** Reads a trace file of any release, for showing its run. */
export function readShownTrace(lines: Iterable<string>): TraceFile {
  const trace = readTrace(lines);
  const { header, footer } = trace;
  const notChecked = withCodes(footer.notChecked, header);
  return { ...trace, footer: withWhyUndecided({ ...footer, ...definedFields({ notChecked }) }) };
}

/** Adds the gap that keeps a run with passing checks from a ✓, if there is one. */
function withWhyUndecided(footer: TraceFooter): TraceFooter {
  const { verdict, notChecked = [], questions } = footer;
  if (verdict !== 'ok') return footer;
  const checks = totalsOfGaps(notChecked);
  const evidence = { ...evidenceOf(questions !== undefined && gapFinding('question')), checks };
  return { ...footer, ...definedFields(outcomeFields(outcomeOf(evidence, ONE_RUN)), ['whyUndecided']) };
}
