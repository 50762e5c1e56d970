import { counted } from '../../checkers/values.js';
import type { NotChecked } from '../../engine/index.js';
import {
  COMMAND_REMEDIES,
  isOfScale,
  rankedGaps,
  type Gap,
  type GapRank,
  type GapSubject,
} from '../../harness/reach/gaps.js';
import type { Reach } from '../../harness/reach/reach.js';
import { NOT_IN_SCRIPT, NOT_TRIED } from '../../harness/fields/finding-kinds.js';
import { CAMPAIGN, missedObligation, ONE_RUN } from '../../harness/verdict/outcome.js';

interface RankedEntry extends Gap {
  /** True if the reason ends with advice, unless the scenario is built in. */
  readonly includesRemedy?: boolean;
}

/** The entries that are not rules of `rankedGaps`, by their names. An entry that is missing here has the rank `idle`. */
const RANKS = new Map<string, Omit<RankedEntry, keyof NotChecked>>([
  ['agreement between servers', { rank: 'urgent', remedy: 'check against a model to compare them' }],
  ['a long sequence of overlapping faults', { rank: 'major' }],
  ['permanent outages', { rank: 'major' }],
  ['other loads', { rank: 'major' }],
  ['longer outages', { rank: 'major' }],
  ['changes of membership', { rank: 'major' }],
  ['fault families', { rank: 'major', remedy: 'add them to "faults", or run more seeds' }],
  ['fault targets', { rank: 'major', remedy: 'run more seeds, or add nodes if "survivable" spares them all' }],
  ['handlers', { rank: 'middle', remedy: 'that may need another fault, option or operation' }],
  ['bursts of requests', { rank: 'middle', remedy: 'fuzz it without those too' }],
  // Every HTTP server of Node has a long timer, and not every protocol with roles has a log.
  ['long outages', { rank: 'middle', includesRemedy: true }],
  ['stuck replicas', { rank: 'middle', includesRemedy: true }],
  // Another entry already says that no such fault was injected.
  ['fault triggers', { rank: 'minor' }],
  ['marks', { rank: 'minor' }],
  ['nodes with different options', { rank: 'minor' }],
  ['lasting partitions', { rank: 'minor' }],
  ['partial outages', { rank: 'minor' }],
  ['requests that nobody sent again', { rank: 'minor' }],
  ['some permanent outages', { rank: 'minor' }],
  ['positions of replicas', { rank: 'minor' }],
  ['larger scale', { rank: 'minor' }],
  ['the disk of a node that stayed down', { rank: 'minor' }],
  // These limits are the same in every result of their kind, and no change to a scenario removes them.
  ['refusals by a single node', { rank: 'minor' }],
  ['changes after the recovery', { rank: 'minor' }],
  ['data races', { rank: 'minor' }],
  ['task schedules', { rank: 'minor' }],
  ['blocked tasks', { rank: 'minor' }],
  ["misuse of Bolt's memory", { rank: 'minor' }],
  ['distant states', { rank: 'minor' }],
  ['values of generated ids and times', { rank: 'minor' }],
  ['expiry times of Redis keys', { rank: 'minor' }],
  ['order of messages to stand-ins', { rank: 'minor' }],
]);

/** The fields of a report from which its gaps follow. */
export interface ReportedGaps {
  readonly notChecked?: readonly NotChecked[] | undefined;
  readonly reach?: Reach | undefined;
}

/**
 * Selects the entries of `notChecked` that could hide a bug in this system, each with its remedy, and counts the others.
 * The most important entry comes first, because a short report has room for only a few.
 */
export function mainGaps(
  { notChecked = [], reach }: ReportedGaps,
  subject: GapSubject,
): { readonly shown: NotChecked[]; readonly others: number } {
  const ofReach = reach === undefined ? [] : rankedGaps(reach, notChecked, subject);
  // A run joins the gaps of its reach into one entry, and a campaign lists them one by one.
  const isOfReach = ({ check, reason }: NotChecked): boolean =>
    (subject === 'run' && check === 'reach') || ofReach.some((gap) => gap.check === check && gap.reason === reason);
  const listed = withUntriedCounted(notChecked).filter((entry) => !isOfReach(entry));
  const skipped = listed.filter((entry) => isSkippedPart(entry, subject));
  const rest = listed.filter((entry) => !skipped.includes(entry));
  // Gaps of the same rank keep this order.
  const all = [
    ...ofReach,
    ...skipped.map((entry): RankedEntry => ({ ...entry, rank: 'urgent' })),
    ...rest.map((entry): RankedEntry => ({ ...entry, rank: 'idle', ...RANKS.get(entry.check) })),
  ].map((gap) => withUsableRemedy(gap, reach));
  const ranked = (rank: GapRank): RankedEntry[] => all.filter((gap) => gap.rank === rank);

  const major = ranked('major').toSorted((a, b) => Number(isOfScale(a)) - Number(isOfScale(b)));
  const idle = ranked('idle');
  // A run without fuzzing is expected to leave most things untried.
  const closable = subject === 'run' ? [] : ranked('middle').filter(hasRemedy);
  // Most runs have several major gaps, which must not crowd out a check that had no input.
  const ordered = [
    ...ranked('urgent'),
    ...major.slice(0, 1),
    ...idle.slice(0, 1),
    ...major.slice(1),
    ...idle.slice(1),
    ...closable,
  ];
  return { shown: ordered.map(withRemedyInReason), others: all.length - ordered.length };
}

/** Replaces the pairs that `model: self` has not tried, of which there can be hundreds, with their number. */
export function withUntriedCounted(notChecked: readonly NotChecked[]): NotChecked[] {
  const others = notChecked.filter(({ reason }) => reason !== NOT_TRIED);
  const untried = notChecked.length - others.length;
  if (untried === 0) return others;
  return [{ check: `${counted(untried, 'pair')} of requests or faults`, reason: NOT_TRIED }, ...others];
}

/** True for an entry which shows that a part of the test itself did not take place. */
function isSkippedPart(entry: NotChecked, subject: GapSubject): boolean {
  const isSkipped = [NOT_TRIED, NOT_IN_SCRIPT].includes(entry.reason) || entry.check === 'known causes';
  const isAskedFor = missedObligation(entry, subject === 'run' ? ONE_RUN : CAMPAIGN) !== undefined;
  return isSkipped || isAskedFor || entry.code === 'to-do' || entry.code === 'request';
}

/** Removes a remedy that would need an edit of a built-in scenario. */
function withUsableRemedy(gap: RankedEntry, reach: Reach | undefined): RankedEntry {
  const isCommand = Object.values(COMMAND_REMEDIES).some((command) => command === gap.remedy);
  return reach?.isBuiltIn === true && !isCommand ? { ...gap, remedy: undefined, includesRemedy: false } : gap;
}

function hasRemedy({ remedy, includesRemedy = false }: RankedEntry): boolean {
  return includesRemedy || remedy !== undefined;
}

function withRemedyInReason({ check, reason, remedy }: Gap): NotChecked {
  return { check, reason: remedy === undefined ? reason : `${reason} (${remedy})` };
}
