// Divides the test files by their folders and suffixes. vitest.config.ts makes a project of each subject.

/** The folders of `tests/` by subject. A subfolder may belong to another subject than its parent. */
// oxfmt-ignore
const FOLDERS = {
  core: [
    'base', 'engine', 'protocols', 'checkers', 'harness', 'scenarios', 'analysis', 'teaching', 'laws', 'mutants', 'soak',
    'users', 'outside-data',
  ],
  command: ['host', 'types', 'docs', 'bench', 'tidy'],
  programs: ['programs', 'host/cli/init', 'host/programs'],
  visualizer: ['visualizer', 'browser'],
};

export type Subject = keyof typeof FOLDERS;
export const SUBJECTS = Object.keys(FOLDERS) as Subject[];

export const CORE_PROTOCOLS = ['raft', 'paxos', 'bully', 'zab', 'quorum', 'two-generals', 'two-phase-commit'];

/**
 * `npm test` has the files of these folders that have no suffix, so not `walk.slow.test.ts`. These tests need nothing but
 * Node, and none may skip.
 */
const QUICK = ['engine', 'checkers', 'analysis/search', 'users', ...CORE_PROTOCOLS.map((name) => `protocols/${name}`)];

/** The files that the default tier of CI leaves to `.ci/run all`. Shorter tests of the same modules stay in that tier. */
export const NIGHTLY_FILES = [
  // Campaigns over many scenarios, options or actions
  'analysis/failure-logs/link-laws',
  'analysis/failure-logs/log-shapes',
  'analysis/search/every-fault.slow',
  'analysis/search/membership.slow',
  'analysis/search/strategies/calm.slow',
  'analysis/search/strategies/short-counterexamples.slow',
  'checkers/budget-transactions.slow',
  'checkers/models/models-long.slow',
  'harness/description/spellings.slow',
  'laws/state-stays-bounded',
  'protocols/lasting-partitions',
  'protocols/option-pairs/guarantees.slow',
  'protocols/partitioned-log/checks',
  'protocols/quorum/experiments.slow',
  'protocols/read-storms',
  'protocols/storms-fail-without-guarantee',
  'protocols/viewstamped-replication/checks',
  'scenarios/catalogue-fuzz',
  'visualizer/what-ifs/actions',
  // Statistical comparisons
  'host/tasks/study-intervals',
  'host/cli/study-quorums',
  // The subjects of benchmarks, and the tools that measure them
  'bench/conformance',
  'bench/first-drafts',
  'bench/matrix.programs',
  'bench/spellings',
  'bench/storage-drafts',
  'soak/soak',
  // Other people's servers and libraries
  'programs/wasm/servers',
  'programs/examples',
  'programs/wasm/membership-examples',
  'host/workers/distributed/lost-connections',
  // Guides whose commands run whole campaigns
  'docs/libraries',
  'docs/go-libraries.programs',
  'docs/lessons',
  'docs/tutorial',
  // Special cases of features that have other tests of the command or the page
  'host/cli/explain-stall',
  'host/cli/failed-batches',
  'host/cli/fork/every-protocol',
  'host/cli/init/cluster',
  'host/cli/init/record-servers',
  'host/cli/large-repro',
  'host/cli/request-matrix',
  'host/cli/smaller-cluster',
  'host/cli/study-gaps',
  'host/cli/study-placements',
  'host/cli/study-survivors',
  'host/tasks/study-overload',
  'host/workers/distributed/data-files',
  'host/workers/distributed/known-hangs',
  'programs/javascript/event-order.slow',
  'programs/system/file-choices',
  'programs/wasm/linux',
  'programs/wasm/waits',
  'programs/web/services/postgres/failover-intervals',
  'programs/web/services/postgres/races',
  'programs/web/services/postgres/real-pair',
  'visualizer/changed-files-page',
  'visualizer/first-minute-page',
  'visualizer/inspect-page',
  'visualizer/lost-work-page',
  'visualizer/own-exercise-page',
  'visualizer/own-lesson-page',
  'visualizer/page-speed',
].map((name) => `tests/${name}.test.ts`);

/** Tests that call `vi.mock` or `vi.hoisted`, and so need a process of their own. */
export const ISOLATED_TESTS = 'tests/**/*.isolated.test.ts';

/** Tests in another subject's folder that need Go, PostgreSQL or npm packages. */
const PROGRAM_TESTS = 'tests/**/*.programs.test.ts';

const allTests = (folder: string): string => `tests/${folder}/**/*.test.{ts,tsx}`;
const plainTests = (folder: string): string => `tests/${folder}/**/+([^.]).test.{ts,tsx}`;
const isWithin = (folder: string, parents: string[]): boolean =>
  parents.some((parent) => `${folder}/`.startsWith(`${parent}/`));

/**
 * Returns the patterns of a subject's files. The mode "quick" is `npm test`, "rest" is all the others, and
 * "default-tier" also leaves out the nightly files. A mode without a meaning takes every file.
 */
export function filesOf(subject: Subject, mode: string): { include: string[]; exclude: string[] } {
  const own = FOLDERS[subject];
  const foreign = SUBJECTS.filter((other) => other !== subject).flatMap((other) => FOLDERS[other]);
  const foreignSubfolders = foreign.filter((folder) => isWithin(folder, own));
  const exclude = ['**/node_modules/**', ISOLATED_TESTS, ...foreignSubfolders.map(allTests)];
  if (mode === 'quick') return { include: QUICK.filter((folder) => isWithin(folder, own)).map(plainTests), exclude };

  const include = own.map(allTests);
  if (subject === 'programs') include.push(PROGRAM_TESTS);
  else exclude.push(PROGRAM_TESTS);
  if (mode === 'rest') exclude.push(...QUICK.map(plainTests));
  if (mode === 'default-tier') exclude.push(...QUICK.map(plainTests), ...NIGHTLY_FILES);
  return { include, exclude };
}
