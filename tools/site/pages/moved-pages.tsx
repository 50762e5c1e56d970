import { groupBy } from '../../../base/maps.js';
import { markupOf } from '../../../analysis/report/html/markup.js';
import { linkBetween } from './documents.js';

/** The new address of each page or section that has moved. Other sections of a moved page keep their anchors. */
export const MOVED: Readonly<Record<string, string>> = {
  'CONTRIBUTING.html#outside-data': 'tests/index.html#outside-data',
  'bench/index.html#first-drafts': 'bench/index.html#benchmark-protocols',
  'docs/concepts.html#measuring': 'docs/reference/glossary.html#experiment',
  'docs/getting-started.html#create-the-example': 'docs/guides/programs.html#create-the-example',
  'docs/getting-started.html#explain-it': 'docs/guides/programs.html#explain-it',
  'docs/getting-started.html#find-the-bug': 'docs/guides/programs.html#find-the-bug',
  'docs/guides/cap.html#postgresql': 'docs/reference/own-store.html#postgresql',
  'docs/guides/course.html': 'docs/guides/teaching.html#a-twelve-week-course',
  'docs/guides/explaining.html': 'docs/guides/failures.html',
  'docs/guides/explaining.html#how-the-steps-are-found': 'docs/reference/failures.html#how-the-steps-are-found',
  'docs/guides/explaining.html#limits': 'docs/guides/failures.html#when-the-report-is-not-enough',
  'docs/guides/failure-traces.html#a-year-of-a-thousand-nodes':
    'docs/reference/trace-inputs.html#a-year-of-a-thousand-nodes',
  'docs/guides/failure-traces.html#jepsen-histories': 'docs/reference/trace-inputs.html#jepsen-histories',
  'docs/guides/failure-traces.html#latency-matrices': 'docs/reference/trace-inputs.html#networks-from-latency-tables',
  'docs/guides/failure-traces.html#statistics': 'docs/reference/trace-inputs.html#statistics',
  'docs/guides/failure-traces.html#typescript-api': 'docs/reference/trace-inputs.html#typescript-api',
  'docs/guides/fixes.html': 'docs/guides/failures.html#confirming-a-fix',
  'docs/guides/fixes.html#the-budget': 'docs/reference/failures.html#the-budget',
  'docs/guides/fixes.html#the-result': 'docs/reference/failures.html#the-result',
  'docs/guides/fixes.html#the-search': 'docs/reference/failures.html#the-search',
  'docs/guides/fuzzing-systems.html': 'docs/guides/systems.html#fuzzing-a-composed-system',
  'docs/guides/lessons.html': 'docs/guides/teaching.html',
  'docs/guides/lessons.html#checking-a-task': 'docs/reference/lessons.html#checking-a-task',
  'docs/guides/lessons.html#gradescope-and-github': 'docs/reference/lessons.html#gradescope-and-github',
  'docs/guides/lessons.html#how-the-goals-are-tested': 'docs/reference/lessons.html#how-the-goals-are-tested',
  'docs/guides/lessons.html#writing-a-lesson': 'docs/reference/lessons.html#writing-a-lesson',
  'docs/guides/lessons.html#writing-an-exercise': 'docs/reference/lessons.html#writing-an-exercise',
  'docs/guides/live-runs.html': 'docs/guides/node.html#live-runs',
  'docs/guides/programs.html#binary-protocols': 'docs/reference/programs.html#decoders',
  'docs/guides/programs.html#programs-as-parts': 'docs/guides/systems.html#programs-as-parts',
  'docs/guides/studies.html#how-many-replicas-where-and-when-to-replace-one':
    'docs/guides/failure-traces.html#how-many-replicas-where-and-when-to-replace-one',
  'docs/guides/testing.html#jest-and-vitests-vm-pools': 'docs/reference/test-runners.html#jest-and-vitests-vm-pools',
  'docs/guides/testing.html#programs': 'docs/reference/test-runners.html#programs',
  'docs/guides/testing.html#property-tests-with-fast-check':
    'docs/reference/test-runners.html#property-tests-with-fast-check',
  'docs/reference/strategies.html#adding-a-strategy': 'CONTRIBUTING.html#add-a-search-strategy',
  'docs/guides/tutorial.html#write-your-own-protocol-in-50-lines': 'docs/guides/tutorial.html#write-your-own-protocol',
  'docs/reference/strategies.html#probes': 'docs/reference/strategies.html#profiling-runs',
  'docs/reference/strategies.html#conditions': 'docs/internals/deep-search.html#what-the-strategies-share',
  'docs/reference/scenarios.html#planner-versions': 'docs/reference/failures.html#files-of-earlier-releases',
  'docs/guides/which-command.html': 'docs/concepts.html#which-command-to-use',
  'docs/internals/architecture.html#kinds-of-fault': 'docs/internals/engine.html#kinds-of-fault',
  'docs/internals/architecture.html#membership': 'docs/internals/engine.html#membership',
  'docs/internals/architecture.html#byzantine-nodes': 'docs/internals/engine.html#byzantine-nodes',
  'docs/internals/architecture.html#composed-systems': 'docs/internals/engine.html#composed-systems',
  'docs/internals/architecture.html#kinds-of-node': 'docs/internals/engine.html#kinds-of-node',
  'docs/internals/architecture.html#liveness': 'docs/internals/harness.html#liveness',
  'docs/internals/architecture.html#warnings': 'docs/internals/harness.html#warnings',
  'docs/internals/architecture.html#the-timeline-of-service': 'docs/internals/harness.html#the-timeline-of-service',
  'docs/internals/architecture.html#cap': 'docs/internals/harness.html#cap',
  'docs/internals/architecture.html#a-given-state': 'docs/internals/harness.html#a-given-state',
  'docs/internals/architecture.html#the-path-of-a-seed': 'docs/internals/analysis.html#the-path-of-a-seed',
  'docs/internals/architecture.html#explaining-a-failure': 'docs/internals/analysis.html#explaining-a-failure',
  'docs/internals/architecture.html#confirming-a-fix': 'docs/internals/analysis.html#confirming-a-fix',
  'docs/internals/architecture.html#html-and-svg-output': 'docs/internals/analysis.html#html-and-svg-output',
  'docs/internals/architecture.html#running-programs': 'docs/internals/programs.html#running-programs',
  'docs/internals/architecture.html#libraries': 'docs/internals/programs.html#libraries',
  'docs/internals/architecture.html#webassembly': 'docs/internals/programs.html#webassembly',
  'docs/internals/architecture.html#real-processes': 'docs/internals/programs.html#real-processes',
  'docs/internals/architecture.html#workers': 'docs/internals/host.html#workers',
  'docs/internals/architecture.html#remote-workers': 'docs/internals/host.html#remote-workers',
  'docs/internals/architecture.html#grading': 'docs/internals/host.html#grading',
  'docs/internals/architecture.html#build-and-start-up': 'docs/internals/host.html#build-and-start-up',
};

/** The addresses to which one old page leads: `''` for the whole page, and `#anchor` for a section. */
type Targets = Readonly<Record<string, string>>;

/** Returns the targets of each old page, relative to that page. */
export function movesByPage(): Map<string, Targets> {
  const pageOf = (address: string): string => address.split('#')[0]!;
  const groups = groupBy(Object.entries(MOVED), ([from]) => pageOf(from));
  return new Map(
    Array.from(groups, ([page, moves]) => [
      page,
      Object.fromEntries(moves.map(([from, to]) => [from.slice(page.length), linkBetween(page, to)])),
    ]),
  );
}

/** Returns a script that leaves the page if it has moved, or if the section in the address has. */
export function forwardingScript(targets: Targets): string {
  return `{
    const targets = ${JSON.stringify(targets)};
    const target = targets[location.hash] ?? targets['']?.replace(/#.*|$/, location.hash);
    if (target !== undefined) location.replace(target);
  }`;
}

/** Returns the HTML that stands at the address of a page that has moved. Its link also works without scripts. */
export function redirectPage(targets: Targets): string {
  const link = markupOf(<a href={targets['']!}>This page has moved.</a>);
  return `<!doctype html><meta charset="utf-8"><title>Moved</title><script>${forwardingScript(targets)}</script>${link}\n`;
}
