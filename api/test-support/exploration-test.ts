import type { ExplorationBounds } from '../../engine/index.js';
import { checkOptions, rules } from '../../runner/tasks/check-options.js';
import { diagnosticsOf } from '../../runner/tasks/explore/load-model.js';
import { watchAmbientCalls } from '../../runner/workers/pool/ambient-calls.js';
import { SHARED } from '../../runner/workers/pool/jobs.js';
import { counterexampleReport, exploreReport, searchReport } from '../../report/explore-summary.js';
import { exploreScreen } from '../../report/text/explore-screen.js';
import type { Scenario } from '../../harness/index.js';
import { confirm, startingRepro } from '../../search/explore/confirm/confirm.js';
import { buildModel } from '../../search/explore/model/build-model.js';
import { setUp } from '../../search/explore/model/setup.js';
import { sizeAttempts, type SizeAttempt } from '../../search/explore/own-size.js';
import { searchToEnd } from '../../search/explore/search/search.js';
import { failureText, printed } from './failure-text.js';
import { ScenarioFailure } from './scenario-failure.js';

/** Options for exploring a scenario in a test. */
export interface ExplorationOptions {
  /** The bounds that differ from the defaults. A test never raises them, so its result does not depend on time. */
  readonly bounds?: Partial<ExplorationBounds>;
  /** A planted bug to enable. */
  readonly bug?: string;
  /** The test fails as undecided if there are more distinct states than this. Default: 5,000,000. */
  readonly statesMax?: number;
  /** If the test fails, writes the counterexample to this HTML file, for the visualizer. */
  readonly page?: string;
}

const STATES_MAX = 5_000_000;
const RULES = { bounds: rules.record, bug: rules.string, statesMax: rules.count, page: rules.string };

/**
 * Explores a scenario in this thread.
 *
 * @param call the beginning of the user's call, for the hint on how to visualize a failure
 * @returns the result in one sentence
 * @throws ScenarioFailure unless the verdict is `ok`
 */
export function testBounds(scenario: Scenario, options: ExplorationOptions, call: string): string {
  checkOptions(options, RULES);
  const { bounds = {}, bug, statesMax = STATES_MAX, page } = options;
  const withBug = bug === undefined ? {} : { bug };
  const startMs = performance.now();
  const ambient: string[] = [];
  const { model, result } = watchingAmbientCalls(ambient, () =>
    searchAtAffordableSize(scenario, bounds, bug, statesMax),
  );
  const { counterexample } = result;
  const found =
    counterexample &&
    confirm(scenario, { counterexample, bounds: model.limits, repro: startingRepro(scenario, {}, bug) });
  const { repro, ...confirmation } = { repro: undefined, ...found };
  const report = exploreReport({
    scenario: scenario.name,
    ...withBug,
    ...searchReport(
      result,
      diagnosticsOf(model, result.verdict === 'undecided', ambient),
      (performance.now() - startMs) / 1_000,
    ),
    ...(counterexample && {
      counterexample: { ...counterexampleReport(counterexample, model.endViolation()), ...confirmation },
    }),
    interrupted: false,
  });
  if (report.verdict === 'ok') return report.summary;
  const screen = printed((terminal) => [exploreScreen(report, terminal)]);
  if (repro === undefined) throw new ScenarioFailure(screen);
  const advice = { reproduce: 'this test', look: page ?? `${call}, { page: 'run.html' })`, ...(page && { page }) };
  throw new ScenarioFailure(`${screen}\n\n${failureText(scenario, repro, { ...advice, seen: report.counterexample })}`);
}

/** The search itself reads no clock and draws no random numbers, so every such call in `body` is the protocol's. */
function watchingAmbientCalls<T>(warnings: string[], body: () => T): T {
  const restore = watchAmbientCalls(new Int32Array(SHARED.length).fill(1), (warning) => warnings.push(warning));
  try {
    return body();
  } finally {
    restore();
  }
}

function searchAtAffordableSize(
  scenario: Scenario,
  bounds: Partial<ExplorationBounds>,
  bug: string | undefined,
  statesMax: number,
) {
  const run = ({ bounds: size, trialStatesMax = Infinity }: SizeAttempt) => {
    const model = buildModel(scenario, { bounds: { ...bounds, ...size }, bug });
    return { model, result: searchToEnd(model, { statesMax: Math.min(statesMax, trialStatesMax) }) };
  };
  const { size } = setUp(scenario, bounds, bug, null);
  const attempts = sizeAttempts<ReturnType<typeof run>>(size, ({ result }) => result.verdict !== 'undecided');
  let next = attempts.next();
  while (next.done !== true) next = attempts.next(run(next.value));
  return next.value;
}
