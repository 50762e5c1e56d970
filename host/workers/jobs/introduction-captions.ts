import { runScenario, traceFooter, traceHeader, type RunOptions, type ScenarioRun } from '../../../harness/index.js';
import type { CaptionLine, RunReport } from '../../../analysis/report/json/reports.js';
import { captionsOf, type Caption } from '../../../analysis/report/model/captions/captions.js';
import { possibleStateCaption } from '../../../analysis/report/model/captions/given-state-captions.js';
import { buildRunModel } from '../../../analysis/report/model/run-model.js';
import { pageParts } from '../../../analysis/search/fuzz/page-parts.js';

/** Settings can turn an introduction into a long run, whose states would take too long to record. */
const EVENTS_MAX = 10_000;

/** Tells a run with the captions at which the Stage stops. They need every state, so the run is repeated. */
export function introductionCaptions(run: ScenarioRun, options: RunOptions): Pick<RunReport, 'captions'> {
  if (run.result.events > EVENTS_MAX) return {};
  const recorded = runScenario(run.scenario, { ...options, trace: 'states', executionMode: 'recorded' });
  const { trace, history } = recorded.result;
  const model = buildRunModel({
    header: traceHeader(recorded, {}, 'states'),
    events: [...trace!.events()],
    history,
    footer: traceFooter(recorded),
    about: pageParts(recorded, {}).about,
  });
  const stops = captionsOf(model).filter(({ isStop }) => isStop);
  // Without the first entry of a log, the story would begin with the second.
  const firstEntryAt = stops.find(({ entry }) => entry === 1)?.at;
  const lineOf = ({ at, text, kind, isMajor }: Caption): CaptionLine => ({
    timeUs: model.timeOf(at),
    text,
    kind: kind === 'fault' || kind === 'violation' || kind === 'conclusion' ? kind : 'step',
    ...(!isMajor && at !== firstEntryAt && { isMinor: true }),
  });
  const verdict = possibleStateCaption(model);
  if (verdict === null) return { captions: stops.map(lineOf) };
  const opening = { timeUs: 0, text: `${verdict.text}. ${verdict.note ?? ''}`.trim(), kind: 'step' } as const;
  return { captions: [opening, ...stops.map(lineOf)] };
}
