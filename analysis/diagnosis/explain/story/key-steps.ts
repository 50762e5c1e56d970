import type { SourcePosition, StepSource } from '../data-flow/source-position.js';
import { differingConfigurations } from '../facts/membership-changes.js';
import { mergeParallel, withFirstTime } from '../fewer-links.js';
import { linkOf, type ChainLink } from '../narrator.js';
import type { Candidate, RunRecord, Witness } from '../record/run-record.js';
import { erasedAppend } from './erased-append.js';
import { LINE_LENGTH } from './finding-in-words.js';
import { isCrashFault, StoryFaults } from './story-faults.js';

/** A story has this many lines, of which its faults take at most `FAULT_LINES_MAX`. Further faults make it longer. */
const LINES_MAX = 14;
const FAULT_LINES_MAX = 2;
/** The story of a stall shares the screen with its steady state. */
const STALL_LINES_MAX = 10;
/** The source positions that do not fit behind their steps may add this many lines. */
const POSITION_LINES_MAX = 3;
/** A report without a suspect has these lines to spare for further positions. */
const SUSPECT_LINES = 4;
/** The length of a position such as `  election.ts:206`. The name of its file is known only after source maps apply. */
const POSITION_LENGTH = 18;

/**
 * Tells a failure in time order: its faults, the essential events, and as many of the others as fit.
 *
 * @param isBackground given for a stall: true for an event that its steady state makes redundant
 */
export function tellKeySteps(
  record: RunRecord,
  ofFacts: readonly Witness[],
  hasSuspect: boolean,
  isBackground?: (event: number) => boolean,
): ChainLink[] {
  const { trace, last, candidates } = record;
  const witnesses = [...erasedAppend(record), ...ofFacts];
  const isTold = ({ event }: ChainLink): boolean =>
    witnesses.some((witness) => witness.event.id === event) || isBackground?.(event) !== true;
  const ranked = candidates(witnesses).map((found) => ({ ...found, describe: () => found.describe().filter(isTold) }));
  const essential = ranked.flatMap(({ isEssential, describe }) => (isEssential ? describe() : []));
  const showsCrashes = essential.some(({ event }) => trace.event(event).kind === 'crash');
  const faults = new StoryFaults(trace, last, (note) => !showsCrashes || !isCrashFault(note));
  const others = ranked.filter(({ isEssential }) => !isEssential);
  const linesMax = isBackground === undefined ? LINES_MAX : STALL_LINES_MAX;
  const positionLinesMax = POSITION_LINES_MAX + (hasSuspect ? 0 : SUSPECT_LINES);
  const steps = filled(essential, others, linesMax - Math.min(faults.count, FAULT_LINES_MAX), positionLinesMax);
  const noted = steps.map((link) => withNote(link, witnesses));
  const story = mergeParallel([...noted, ...faults.links(steps, record.steps)].sort((a, b) => a.event - b.event));
  return [...story.map((link) => withFirstTime(link, trace)), ...differingConfigurations(record)];
}

function filled(
  essential: readonly ChainLink[],
  others: readonly Candidate[],
  linesMax: number,
  positionLinesMax: number,
): ChainLink[] {
  const links = new Map<number, ChainLink>();
  for (const link of essential) if (!links.has(link.event)) links.set(link.event, link);
  for (const { describe } of others) {
    if (linesOf(links.values()) >= linesMax) break;
    const added = describe().filter(({ event }) => !links.has(event));
    const longer = [...links.values(), ...added];
    const fits = linesOf(longer) <= linesMax && linesOf(longer, POSITION_LENGTH) <= linesMax + positionLinesMax;
    if (fits) for (const link of added) links.set(link.event, link);
  }
  return [...links.values()];
}

function linesOf(links: Iterable<ChainLink>, positionLength = 0): number {
  const lengths = Array.from(links, ({ says, source }) => says.length + (source === undefined ? 0 : positionLength));
  return lengths.reduce((lines, length) => lines + Math.ceil(length / LINE_LENGTH), 0);
}

function withNote(link: ChainLink, witnesses: readonly Witness[]): ChainLink {
  const own = witnesses.filter(({ event }) => event.id === link.event);
  const note = own.find((witness) => witness.note !== undefined)?.note;
  // The note on an erased append already describes its removal.
  const others = note === undefined ? own : own.filter(({ stage }) => stage?.name !== 'removal');
  const effects = new Set(others.flatMap(({ effect }) => effect ?? []));
  if (note === undefined && effects.size === 0) return link;
  const stage = own.findLast((witness) => witness.stage !== undefined)?.stage;
  const source = link.source && stage?.position && withStatement(link.source, stage.position);
  const noted = [link.did, note].filter(Boolean).join(', ');
  const did = [noted, ...effects].filter(Boolean).join('; ');
  return linkOf({ ...link, did, ...(stage && { stage: stage.name }), ...(source && { source }) });
}

/** The caller belongs to the statement that is replaced. */
function withStatement({ caller: _, ...source }: StepSource, statement: SourcePosition): StepSource {
  return { ...source, statement };
}
