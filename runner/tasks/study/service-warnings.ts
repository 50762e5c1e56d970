import { counted } from '../../../checkers/values.js';
import { formatLongDuration } from '../../../engine/time.js';
import { mean } from '../../../harness/statistics.js';
import { exceedsQuorum, fractionsDiffer } from '../../../harness/timeline/service-comparisons.js';
import type { ServiceSummary } from '../../../harness/timeline/service-summary.js';
import { configurationText } from '../../../report/html/configuration-text.js';
import type { ServiceWarning } from '../../../report/json/study-report.js';
import { fractionText, SERVICE_ADVICE, skipLimitTexts } from '../../../report/text/service-lines.js';
import { groupsOf, someOf, type Measured } from './measured.js';
import type { Study } from './plan.js';

type ServiceRun = Measured & { readonly service: ServiceSummary };

interface WarningRule {
  readonly kind: ServiceWarning['kind'];
  /** Describes the problem in the runs of one configuration, or returns null. */
  find(runs: readonly ServiceRun[]): string | null;
  readonly advice: string;
}

const RULES: readonly WarningRule[] = [
  { kind: 'cut-short', find: findCutShort, advice: 'The metrics of such a run cover only the time until then.' },
  { kind: 'stopped', find: findStop, advice: 'A verdict of ok does not rule this out.' },
  { kind: 'exceeds-quorum', find: findExcess, advice: SERVICE_ADVICE.exceedsQuorum },
  { kind: 'fractions-differ', find: findDifference, advice: SERVICE_ADVICE.fractionsDiffer },
  { kind: 'shortened', find: findSkipLimits, advice: 'Set skipSteady: false to simulate all of the time.' },
  { kind: 'skipped-time', find: findSkippedTime, advice: SERVICE_ADVICE.skippedTime },
  {
    kind: 'unchecked',
    find: findUnchecked,
    advice: 'Wrong replies are not counted as violations until you add a `check`.',
  },
];

/** Returns the reasons why the availability or the verdicts of some configurations may mislead. */
export function serviceWarnings(study: Study, measured: readonly Measured[]): ServiceWarning[] {
  const groups = groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }) => {
    const runs = group.filter((run): run is ServiceRun => run.service !== undefined);
    return runs.length === 0 ? [] : { name: configurationText(configuration), runs };
  });
  return RULES.flatMap(({ kind, find, advice }) => {
    const found = groups.map(({ name, runs }) => ({ name, text: find(runs) })).filter(({ text }) => text !== null);
    if (found.length === 0) return [];
    const texts = found.map(({ name, text }) => `${name}: ${text}`);
    return { kind, message: `${someOf(texts, '. ')}. ${advice}`, configurations: found.map(({ name }) => name) };
  });
}

function findCutShort(runs: readonly ServiceRun[]): string | null {
  const cut = runs.filter(({ cutShortAt }) => cutShortAt !== undefined);
  const [first] = cut;
  if (first === undefined) return null;
  const cause = first.verdict === 'violation' ? 'a violation' : 'a limit';
  const example = `with seed ${first.seed}, ${cause} ended it at ${formatLongDuration(first.cutShortAt!)}`;
  return `the simulation ended early in ${cut.length} of ${counted(runs.length, 'run')}; ${example}`;
}

function findStop(runs: readonly ServiceRun[]): string | null {
  const stopped = runs.filter(({ service, cutShortAt }) => service.stopped !== null && cutShortAt === undefined);
  const [first] = stopped;
  if (first === undefined) return null;
  const count = `${stopped.length} of ${counted(runs.length, 'run')}`;
  return `service stopped until the end in ${count}; with seed ${first.seed}, ${first.service.stopped!.message}`;
}

function findExcess(runs: readonly ServiceRun[]): string | null {
  const exceeding = runs.map(({ service }) => service).filter(exceedsQuorum);
  if (exceeding.length === 0) return null;
  const uptime = fractionText(mean(exceeding.map(({ servedTime }) => servedTime)));
  const quorum = fractionText(mean(exceeding.map(({ quorumTime }) => quorumTime!)));
  return `in ${exceeding.length} of ${counted(runs.length, 'run')}, the uptime was ${uptime}, but a quorum was up for only ${quorum} of the time`;
}

function findDifference(runs: readonly ServiceRun[]): string | null {
  const fractions = runs.map(({ values, service }) => ({ requests: (values['availability'] ?? 0) / 100, service }));
  const differing = fractions.filter(({ requests, service }) => fractionsDiffer(requests, service));
  if (2 * differing.length < runs.length) return null;
  const requests = fractionText(mean(fractions.map((one) => one.requests)));
  const uptime = fractionText(mean(runs.map(({ service }) => service.servedTime)));
  return `${requests} of the requests were served, but the uptime was ${uptime}`;
}

function findSkipLimits(runs: readonly ServiceRun[]): string | null {
  const texts = runs.map(({ skipLimits, service }) => (skipLimits ? skipLimitTexts(skipLimits, service) : []));
  const index = texts.findIndex(({ length }) => length > 0);
  return index < 0 ? null : `with seed ${runs[index]!.seed}, ${texts[index]!.join('; ')}`;
}

function findSkippedTime(runs: readonly ServiceRun[]): string | null {
  const skippedTime = mean(runs.map((run) => run.skippedTime ?? 0));
  return skippedTime === 0 ? null : `${formatLongDuration(Math.round(skippedTime))} per run were skipped as steady`;
}

function findUnchecked(runs: readonly ServiceRun[]): string | null {
  return runs.every(({ isUnchecked }) => isUnchecked === true)
    ? 'there is no consistency check, invariant or property'
    : null;
}
