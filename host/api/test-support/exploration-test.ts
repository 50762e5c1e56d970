import type { ExplorationBounds } from '../../../engine/index.js';
import { checkOptions, rules } from '../../tasks/check-options.js';
import { diagnosticsOf } from '../../tasks/explore/load-model.js';
import { counterexampleReport, exploreReport, searchReport } from '../../../analysis/report/explore-summary.js';
import { exploreScreen } from '../../../analysis/report/text/explore-screen.js';
import type { Scenario } from '../../../harness/index.js';
import { confirm, startingRepro } from '../../../analysis/search/explore/confirm/confirm.js';
import { buildModel, type ProtocolModel } from '../../../analysis/search/explore/model/build-model.js';
import { setUp } from '../../../analysis/search/explore/model/setup.js';
import { sizeAttempts } from '../../../analysis/search/explore/own-size.js';
import { search } from '../../../analysis/search/explore/search/search.js';
import { failureText, printed } from './failure-text.js';
import { ScenarioFailure } from './scenario-failure.js';
import { watchingAllCode, watchingUserCode } from './watching-user-code.js';
import { yieldAtTimes } from './yield-at-times.js';
import type { ModelViolation } from '../../../analysis/search/explore/model/monitors/violation.js';
import type { PathStep } from '../../../analysis/search/explore/model/step.js';
import type { SearchResult } from '../../../analysis/search/explore/search/search-types.js';
import { warnOfSharedModules } from './modules-test.js';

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

/** Work that pauses after each call of `next`. */
type Slices<Result> = Generator<unknown, Result, undefined>;

interface SearchedModel {
  readonly model: ProtocolModel;
  readonly result: SearchResult<PathStep, ModelViolation>;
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
  const slices = testInSlices(scenario, options, call);
  let slice = slices.next();
  while (slice.done !== true) slice = slices.next();
  return slice.value;
}

/** Like `testBounds`, but yields to the event loop during the search. */
export async function testBoundsAsync(scenario: Scenario, options: ExplorationOptions, call: string): Promise<void> {
  const slices = testInSlices(scenario, options, call);
  do await yieldAtTimes();
  while (slices.next().done !== true);
}

function* testInSlices(scenario: Scenario, options: ExplorationOptions, call: string): Slices<string> {
  checkOptions(options, RULES);
  const { bounds = {}, bug, statesMax = STATES_MAX, page } = options;
  const withBug = bug === undefined ? {} : { bug };
  const startMs = performance.now();
  const ambient = new Set<string>();
  const { model, result } = yield* watchingAmbientCalls(
    ambient,
    searchAtAffordableSize(scenario, bounds, bug, statesMax),
  );
  const { counterexample } = result;
  const found =
    counterexample &&
    watchingUserCode(() =>
      confirm(scenario, { counterexample, bounds: model.limits, repro: startingRepro(scenario, {}, bug) }),
    );
  const { repro, ...confirmation } = { repro: undefined, ...found };
  const report = exploreReport({
    scenario: scenario.name,
    ...withBug,
    ...searchReport(
      result,
      diagnosticsOf(model, result.verdict === 'undecided', [...ambient]),
      (performance.now() - startMs) / 1_000,
    ),
    ...(counterexample && {
      counterexample: { ...counterexampleReport(counterexample, model.endViolation()), ...confirmation },
    }),
    interrupted: false,
  });
  if (report.verdict === 'ok') {
    warnOfSharedModules(scenario);
    return report.summary;
  }
  const screen = printed((terminal) => [exploreScreen(report, terminal)]);
  if (repro === undefined) throw new ScenarioFailure(screen);
  const advice = { reproduce: 'this test', look: page ?? `${call}, { page: 'run.html' })`, ...(page && { page }) };
  const failure = watchingUserCode(() => failureText(scenario, repro, { ...advice, seen: report.counterexample }));
  throw new ScenarioFailure(`${screen}\n\n${failure}`);
}

function* watchingAmbientCalls<T>(warnings: Set<string>, slices: Slices<T>): Slices<T> {
  for (;;) {
    const slice = watchingAllCode(
      () => slices.next(),
      (warning) => warnings.add(warning),
    );
    if (slice.done === true) return slice.value;
    yield;
  }
}

function* searchAtAffordableSize(
  scenario: Scenario,
  bounds: Partial<ExplorationBounds>,
  bug: string | undefined,
  statesMax: number,
): Slices<SearchedModel> {
  const { size } = setUp(scenario, bounds, bug, null);
  const attempts = sizeAttempts<SearchedModel>(size, ({ result }) => result.verdict !== 'undecided');
  let next = attempts.next();
  while (next.done !== true) {
    const { bounds: ofSize, trialStatesMax = Infinity } = next.value;
    const model = buildModel(scenario, { bounds: { ...bounds, ...ofSize }, bug });
    const result = yield* search(model, { statesMax: Math.min(statesMax, trialStatesMax) });
    next = attempts.next({ model, result });
  }
  return next.value;
}
