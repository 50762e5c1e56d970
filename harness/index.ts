// Defining and running scenarios.
export type { Warning, WarningKind } from './wording/warning.js';
export type { Stall } from './liveness/stalls.js';
export type { BoundaryJudgement } from './check/boundaries.js';
export type { ClientOperation, HistoryFunction } from './history/function-check.js';
export {
  defineScenario,
  ScenarioError,
  type PartDefinition,
  type Scenario,
  type ScenarioParts,
  type SystemDefinition,
} from './schema/scenario.js';
export type { RunPlan, ScenarioData, ScenarioInput } from './schema/schema.js';
export { readYamlScenario } from './schema/read-yaml-scenario.js';
export { ScenarioFileError } from './schema/yaml.js';
export type { Problem } from './fields/problems.js';
export { withSettings, type Settings } from './schema/settings.js';
export { runScenario } from './run/run.js';
export type { RunOptions, RunVerdict, ScenarioRun } from './check/scenario-run.js';
export type { Added } from './check/added.js';
export type { JudgedProperty } from './check/properties/properties.js';
export type { Progress } from './liveness/progress.js';

// Built-in protocols.
export { protocolNamed, protocols } from './built-in-protocols.js';
export { VERSION } from './version.js';

// Latency summaries, traces and interactive runs.
export { summaryOf } from './run/run.js';
export { traceFooter, traceHeader } from './run/trace-frame.js';
export type { Latency, Phase, WorkloadSummary } from './run/summary.js';
export { serviceOf, type ServiceOutage, type ServiceSummary } from './timeline/service-summary.js';
export type { ServiceStop } from './timeline/service-stop.js';
export { openRun, type LiveRun } from './run/live-run.js';
export { StillRun, type MessageInFlight, type Selection } from './script/scripted-run.js';
export { runScript, type ScriptDifference, type ScriptOptions, type ScriptOutcome } from './script/run-script.js';
export { judge, simulationConfig } from './run/run.js';

// Experiments, which aggregate many runs into measurements.
export {
  compare,
  defineExperiment,
  type Comparison,
  type Experiment,
  type ExperimentContext,
  type ExperimentParameter,
  type ExperimentReport,
  type ExperimentSetting,
  type ParameterValue,
  type Table,
} from './experiment/experiment.js';
export type { BarChart, Chart, ChartAxis, ChartValue, LineChart } from './experiment/chart.js';
