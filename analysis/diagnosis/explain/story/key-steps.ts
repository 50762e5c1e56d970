import { counted } from '../../../../checkers/values.js';
import { differingConfigurations } from '../facts/membership-changes.js';
import { folded, mergeParallel, withFirstTime } from '../fewer-links.js';
import { linkOf, type ChainLink } from '../narrator.js';
import type { Candidate, RunRecord, Witness } from '../record/run-record.js';
import { requiredSteps } from './required-steps.js';
import { FAULTS_MAX, isCrashFault, StoryFaults } from './story-faults.js';

/** No story has more steps, whatever the rules ask for. */
export const KEY_STEPS_MAX = 30;
/** One line is kept for the count of the steps that do not fit. */
const LINES_MAX = KEY_STEPS_MAX - 1;
/** Steps that no rule asks for may fill a story up to this length. */
const USUAL_STEPS = 16;
/** The story of a stall shares the screen with its steady state. */
const USUAL_STALL_STEPS = 12;

/**
 * Tells a failure in time order: its faults, the steps that the rules of a story ask for, and the most relevant others.
 *
 * @param isBackground given for a stall: true for an event that its steady state makes redundant
 */
export function tellKeySteps(
  record: RunRecord,
  witnesses: readonly Witness[],
  isBackground?: (event: number) => boolean,
): ChainLink[] {
  const { trace, last } = record;
  const required = requiredSteps(record);
  const candidates = record.candidates(witnesses, required.witnesses, isBackground);
  const ranked = candidates.all;
  const noted = ({ describe }: Candidate): ChainLink[] => describe().map((link) => withNote(link, witnesses));
  const essential = ranked.filter(({ isEssential }) => isEssential);
  // If the story is too long, it keeps the steps nearest to those that the rules begin with.
  const asked = essential
    .flatMap((candidate) => noted(candidate).map((link, distance) => ({ link, distance })))
    .sort((a, b) => a.distance - b.distance)
    .map(({ link }) => link);
  const showsCrashes = asked.some(({ event }) => trace.event(event).kind === 'crash');
  const faults = new StoryFaults(trace, last, (note) => !showsCrashes || !isCrashFault(note));
  const ending = differingConfigurations(record);
  const story = new Story(record, faults, ending.length);

  const omitted = story.add(asked, LINES_MAX) ? [] : asked.filter((link) => !story.add([link], LINES_MAX));
  const lengthMax = isBackground === undefined ? USUAL_STEPS : USUAL_STALL_STEPS;
  for (const candidate of ranked.filter(({ isEssential }) => !isEssential))
    if (story.length < lengthMax) story.add(noted(candidate), lengthMax);
  // A step that plays a part in the life of a value has a line of its own.
  const plain = story.steps.filter((link) => !witnesses.some(({ event, effect }) => event.id === link.event && effect));
  for (const link of plain.flatMap((shown) => candidates.parallelTo?.(shown) ?? [])) story.add([link]);

  const links = story.links();
  const surplus = required.surplus.map(({ event }) => event.id);
  const gap = omissionLinks(links, { step: omitted.map(({ event }) => event), operation: surplus });
  const located = links.map((link) => withStage(candidates.locate?.(link) ?? link, witnesses));
  return [...gap, ...located.map((link) => withFirstTime(link, trace)), ...ending];
}

/** The steps that have been chosen so far. */
class Story {
  steps: readonly ChainLink[] = [];
  /** The number of lines, with the faults and after folding. */
  length: number;

  /** @param reserved the number of further lines that the caller will add */
  constructor(
    private readonly record: RunRecord,
    private readonly faults: StoryFaults,
    private readonly reserved: number,
  ) {
    this.length = this.lengthWith([]);
  }

  /** Adds all the links, or none of them and returns false. By default, they must fold into the existing lines. */
  add(links: readonly ChainLink[], lengthMax = this.length): boolean {
    const steps = Array.from(
      Map.groupBy([...this.steps, ...links], ({ event }) => event).values(),
      ([first]) => first!,
    );
    const length = steps.length === this.steps.length ? this.length : this.lengthWith(steps);
    if (length > Math.max(lengthMax, this.length)) return false;
    this.steps = steps;
    this.length = length;
    return true;
  }

  /** Returns the lines in time order. Every fault has a line if there is room. */
  links(): ChainLink[] {
    const whole = this.linesOf(this.steps, Infinity);
    return whole.length + this.reserved <= LINES_MAX ? whole : this.linesOf(this.steps, FAULTS_MAX);
  }

  private lengthWith(steps: readonly ChainLink[]): number {
    return this.linesOf(steps, FAULTS_MAX).length + this.reserved;
  }

  private linesOf(steps: readonly ChainLink[], faultsMax: number): ChainLink[] {
    const { record, faults } = this;
    const all = [...steps, ...faults.links(steps, record.steps, faultsMax)];
    all.sort((a, b) => a.event - b.event);
    // Two equal lines of a program may belong to different requests, as in a race.
    return record.stalls?.execute === undefined ? mergeParallel(all) : folded(all, record.trace);
  }
}

/** Returns the line that says how much the story lacks. It borrows the event of the first step. */
function omissionLinks(links: readonly ChainLink[], wanted: Record<'step' | 'operation', number[]>): ChainLink[] {
  const shown = new Set(links.flatMap(({ event, events }) => events ?? event));
  const parts = Object.entries(wanted).flatMap(([noun, events]) => {
    const { size } = new Set(events).difference(shown);
    return size === 0 ? [] : counted(size, `further ${noun}`);
  });
  const [first] = links;
  if (first === undefined || parts.length === 0) return [];
  return [linkOf({ event: first.event, time: first.time, at: [], did: `left out: ${parts.join(' and ')}` })];
}

function withNote(link: ChainLink, witnesses: readonly Witness[]): ChainLink {
  const own = witnesses.filter(({ event }) => event.id === link.event);
  const note = own.find((witness) => witness.note !== undefined)?.note;
  const effects = new Set(own.flatMap(({ effect }) => effect ?? []));
  if (note === undefined && effects.size === 0) return link;
  const noted = [link.did, note].filter(Boolean).join(', ');
  const did = [noted, ...effects].filter(Boolean).join('; ');
  return linkOf({ ...link, did });
}

/** Gives a step its part in the life of a lost value, with the line that played that part. */
function withStage(link: ChainLink, witnesses: readonly Witness[]): ChainLink {
  const stage = witnesses.findLast((witness) => witness.event.id === link.event && witness.stage !== undefined)?.stage;
  if (stage === undefined || link.at.length === 0) return link;
  if (link.source === undefined || stage.position === undefined) return { ...link, stage: stage.name };
  // The caller belongs to the statement that is replaced.
  const { caller: _, ...source } = link.source;
  return { ...link, stage: stage.name, source: { ...source, statement: stage.position } };
}
