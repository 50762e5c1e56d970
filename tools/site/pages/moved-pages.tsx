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
  'docs/guides/byzantine.html': 'docs/reference/byzantine.html',
  'docs/guides/course.html': 'docs/guides/teaching.html#a-twelve-week-course',
  'docs/guides/debugging.html': 'docs/reference/debugging.html',
  'docs/guides/experiments.html': 'docs/reference/experiments.html',
  'docs/guides/explaining.html': 'docs/guides/failures.html',
  'docs/guides/explaining.html#how-the-steps-are-found': 'docs/guides/failures.html#how-the-steps-are-found',
  'docs/guides/explaining.html#limits': 'docs/guides/failures.html#when-the-report-is-not-enough',
  'docs/guides/exploring.html': 'docs/reference/exploration.html',
  'docs/guides/failure-traces.html#a-year-of-a-thousand-nodes':
    'docs/reference/trace-inputs.html#a-year-of-a-thousand-nodes',
  'docs/guides/failure-traces.html#jepsen-histories': 'docs/reference/incidents.html',
  'docs/guides/failure-traces.html#latency-matrices': 'docs/reference/trace-inputs.html#latency-tables',
  'docs/guides/failure-traces.html#statistics': 'docs/reference/trace-inputs.html#statistics',
  'docs/guides/failure-traces.html#typescript-api': 'docs/reference/trace-inputs.html#typescript-api',
  'docs/guides/fixes.html': 'docs/guides/failures.html#confirming-a-fix',
  'docs/guides/fixes.html#the-budget': 'docs/guides/failures.html#the-budget',
  'docs/guides/fixes.html#the-result': 'docs/guides/failures.html#the-result',
  'docs/guides/fixes.html#the-search': 'docs/guides/failures.html#the-search',
  'docs/guides/fuzzing-systems.html': 'docs/reference/systems.html#fuzzing-a-composed-system',
  'docs/guides/go-and-rust.html': 'docs/reference/go.html',
  'docs/guides/go-and-rust.html#go-dependencies': 'docs/reference/go.html#building',
  'docs/guides/go-and-rust.html#go-versions': 'docs/reference/go.html#building',
  'docs/guides/go-and-rust.html#scenarios': 'docs/reference/maelstrom.html#scenarios',
  'docs/guides/lessons.html': 'docs/guides/teaching.html',
  'docs/guides/lessons.html#checking-a-task': 'docs/reference/lessons.html#checking-a-task',
  'docs/guides/lessons.html#gradescope-and-github': 'docs/reference/lessons.html#gradescope-and-github',
  'docs/guides/lessons.html#how-the-goals-are-tested': 'docs/reference/lessons.html#how-the-goals-are-tested',
  'docs/guides/lessons.html#writing-a-lesson': 'docs/reference/lessons.html#writing-a-lesson',
  'docs/guides/lessons.html#writing-an-exercise': 'docs/reference/lessons.html#writing-an-exercise',
  'docs/guides/live-runs.html': 'docs/reference/node.html#live-runs',
  'docs/guides/maelstrom.html': 'docs/reference/maelstrom.html',
  'docs/guides/maelstrom.html#workloads-and-services': 'docs/reference/maelstrom.html#workloads',
  'docs/guides/many-machines.html': 'docs/reference/many-machines.html',
  'docs/guides/models.html': 'docs/reference/model-traces.html',
  'docs/guides/node.html': 'docs/reference/node.html',
  'docs/guides/outages.html': 'docs/reference/outages.html',
  'docs/guides/overload.html': 'docs/reference/load.html',
  'docs/guides/pipelines.html': 'docs/reference/systems.html#pipelines',
  'docs/guides/pipelines.html#consumers': 'docs/reference/systems.html#consumers',
  'docs/guides/pipelines.html#the-end-to-end-check': 'docs/reference/systems.html#the-end-to-end-check',
  'docs/guides/postgres.html': 'docs/reference/postgres.html',
  'docs/guides/programs.html#binary-protocols': 'docs/reference/programs.html#decoders',
  'docs/guides/programs.html#programs-as-parts': 'docs/reference/systems.html#programs-as-parts',
  'docs/guides/real-processes.html': 'docs/reference/real-processes.html',
  'docs/guides/scripts.html': 'docs/reference/scripts.html',
  'docs/guides/studies.html': 'docs/reference/studies.html',
  'docs/guides/studies.html#how-many-replicas-where-and-when-to-replace-one':
    'docs/guides/failure-traces.html#how-many-replicas-where-and-when-to-replace-one',
  'docs/guides/systems.html': 'docs/reference/systems.html',
  'docs/guides/tutorial.html#write-your-own-protocol-in-50-lines': 'docs/guides/tutorial.html#write-your-own-protocol',
  'docs/guides/visualizer.html': 'docs/reference/visualizer.html',
  'docs/guides/which-command.html': 'docs/concepts.html#which-command-to-use',
  'docs/internals/architecture.html#a-given-state': 'docs/reference/given-state.html',
  'docs/internals/architecture.html#build-and-start-up': 'docs/internals/host.html#build-and-start-up',
  'docs/internals/architecture.html#byzantine-nodes': 'docs/internals/engine.html#byzantine-nodes',
  'docs/internals/architecture.html#cap': 'docs/internals/harness.html',
  'docs/internals/architecture.html#composed-systems': 'docs/internals/engine.html#composed-systems',
  'docs/internals/architecture.html#confirming-a-fix': 'docs/internals/analysis.html#confirming-a-fix',
  'docs/internals/architecture.html#explaining-a-failure': 'docs/internals/analysis.html#explaining-a-failure',
  'docs/internals/architecture.html#grading': 'docs/internals/host.html#grading',
  'docs/internals/architecture.html#html-and-svg-output': 'docs/internals/analysis.html#html-and-svg-output',
  'docs/internals/architecture.html#kinds-of-fault': 'docs/internals/engine.html#kinds-of-fault',
  'docs/internals/architecture.html#kinds-of-node': 'CONTRIBUTING.html#add-a-kind-of-node',
  'docs/internals/architecture.html#libraries': 'docs/internals/programs.html#libraries',
  'docs/internals/architecture.html#liveness': 'docs/internals/harness.html#liveness',
  'docs/internals/architecture.html#membership': 'docs/internals/engine.html#membership',
  'docs/internals/architecture.html#real-processes': 'docs/internals/programs.html#real-processes',
  'docs/internals/architecture.html#remote-workers': 'docs/internals/host.html#remote-workers',
  'docs/internals/architecture.html#running-programs': 'docs/internals/programs.html#running-programs',
  'docs/internals/architecture.html#the-path-of-a-seed': 'docs/internals/analysis.html#the-path-of-a-seed',
  'docs/internals/architecture.html#the-timeline-of-service': 'docs/internals/harness.html#the-timeline-of-service',
  'docs/internals/architecture.html#warnings': 'docs/internals/harness.html#warnings',
  'docs/internals/architecture.html#webassembly': 'docs/internals/programs.html#webassembly',
  'docs/internals/architecture.html#workers': 'docs/internals/host.html#workers',
  'docs/internals/deep-search.html': 'docs/reference/strategies.html',
  'docs/internals/deep-search.html#watchful-walks': 'docs/reference/strategies.html#calm-runs',
  'docs/internals/deep-search.html#what-the-strategies-share': 'docs/reference/strategies.html#moves-and-loads',
  'docs/internals/engine.html#kinds-of-node': 'CONTRIBUTING.html#add-a-kind-of-node',
  'docs/internals/harness.html#a-given-state': 'docs/reference/given-state.html',
  'docs/internals/harness.html#cap': 'docs/internals/harness.html',
  'docs/internals/shrinking.html': 'docs/internals/analysis.html#shrinking',
  'docs/reference/clusters.html': 'docs/guides/clusters.html',
  'docs/reference/clusters.html#cheaper-seeds': 'docs/guides/clusters.html#find-the-bug',
  'docs/reference/clusters.html#containers': 'docs/guides/clusters.html#what-init-writes',
  'docs/reference/command.html#explaining-a-failure': 'docs/guides/failures.html#when-the-report-is-not-enough',
  'docs/reference/failures.html': 'docs/guides/failures.html',
  'docs/reference/go.html#goroutines-that-outlive-the-tests': 'docs/reference/go.html#tests',
  'docs/reference/go.html#system-calls': 'docs/reference/go.html#system-calls-and-sockets',
  'docs/reference/init.html#compose-files': 'docs/reference/init.html#inputs',
  'docs/reference/key-steps.html': 'docs/guides/failures.html',
  'docs/reference/key-steps.html#notation': 'docs/guides/failures.html#reading-a-step',
  'docs/reference/key-steps.html#the-steady-state-of-a-stall': 'docs/guides/failures.html#stalls',
  'docs/reference/libraries.html': 'docs/guides/libraries.html',
  'docs/reference/libraries.html#connections': 'docs/guides/libraries.html#messages',
  'docs/reference/libraries.html#elections-without-terms': 'docs/guides/libraries.html#an-agreed-leader',
  'docs/reference/libraries.html#go': 'docs/guides/libraries.html#libraries-in-go',
  'docs/reference/own-store.html': 'docs/guides/cap.html#your-own-store',
  'docs/reference/own-store.html#elections-and-one-shot-protocols':
    'docs/guides/cap.html#elections-and-one-shot-protocols',
  'docs/reference/own-store.html#postgresql': 'docs/guides/cap.html#postgresql',
  'docs/reference/postgres.html#limits-in-the-result': 'docs/reference/postgres.html#concurrency',
  'docs/reference/postgres.html#shell-scripts': 'docs/reference/postgres.html#the-initial-state',
  'docs/reference/programs.html#differences-from-the-network-stack-of-linux':
    'docs/reference/programs.html#tcp-udp-and-dns',
  'docs/reference/programs.html#http2-and-grpc': 'docs/reference/programs.html#http-fetch-and-tls',
  'docs/reference/quorums.html': 'docs/reference/studies.html#the-quorum',
  'docs/reference/quorums.html#the-test': 'docs/reference/studies.html#the-test-of-quorums',
  'docs/reference/scenarios.html#planner-versions': 'docs/guides/failures.html#files-of-earlier-releases',
  'docs/reference/sqlite.html': 'docs/reference/addons.html',
  'docs/reference/strategies.html#adding-a-strategy': 'CONTRIBUTING.html#add-a-search-strategy',
  'docs/reference/strategies.html#background-work': 'docs/reference/strategies.html#profiling-runs',
  'docs/reference/strategies.html#conditions': 'docs/reference/strategies.html#moves-and-loads',
  'docs/reference/strategies.html#probes': 'docs/reference/strategies.html#profiling-runs',
  'docs/reference/test-runners.html': 'docs/guides/testing.html',
  'docs/reference/test-runners.html#seed-files': 'docs/guides/testing.html#saved-seeds',
  'docs/reference/trace-inputs.html#jepsen-histories': 'docs/reference/incidents.html',
  'docs/reference/trace-inputs.html#networks-from-latency-tables': 'docs/reference/trace-inputs.html#latency-tables',
  'docs/reference/worker-threads.html': 'docs/reference/processes.html',
  'docs/reference/worker-threads.html#interleaving': 'docs/reference/processes.html#worker-threads',
  'docs/upgrading.html': 'CHANGELOG.html',
  'docs/upgrading.html#every-upgrade': 'CHANGELOG.html#every-upgrade',
  'docs/upgrading.html#from-10': 'CHANGELOG.html#110',
  'docs/upgrading.html#from-11': 'CHANGELOG.html#120',
  'docs/upgrading.html#from-12': 'CHANGELOG.html#130',
  'docs/upgrading.html#from-13': 'CHANGELOG.html#140',
  'docs/upgrading.html#from-14': 'CHANGELOG.html#150',
  'docs/upgrading.html#from-15': 'CHANGELOG.html#160',
  'docs/upgrading.html#from-16': 'CHANGELOG.html#170',
  'docs/upgrading.html#from-commits-before-10': 'CHANGELOG.html#100',
};

/** The addresses to which one old page leads: `''` for the whole page, and `#anchor` for a section. */
type Targets = Readonly<Record<string, string>>;

/** Returns the targets of each old page, relative to that page. */
export function movesByPage(): Map<string, Targets> {
  const pageOf = (address: string): string => address.split('#')[0]!;
  const groups = Map.groupBy(Object.entries(MOVED), ([from]) => pageOf(from));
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
