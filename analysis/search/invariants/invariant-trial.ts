import { getOrInsert } from '../../../base/maps.js';
import { clone, seconds, type Invariant, type Micros, type NodeId, type World } from '../../../engine/index.js';
import { takeMemento } from '../../../engine/nodes/memento.js';
import { PlanRandom } from '../../../harness/search-entry.js';
import { withAlteredField, withCopiedState, withField, type Donors } from './alterations.js';
import { FieldSurvey } from './field-survey.js';
import { MemorySurvey } from './memory-survey.js';
import { fingerprintOf, isWord, recognizedSpellings } from './spellings.js';
import { plainView, WatchedWorld, type AlteredNodes, type Read, type View } from './watched-world.js';

/** A run's step `n` is tried with the probability `EARLY_STEPS / n`, because memories grow and are slower to restore. */
const EARLY_STEPS = 12;
/** The number of steps at which the reads of an invariant are recorded, even if it has objected before. */
const SURVEYED_STEPS_MIN = 40;
/** The number of steps at which the spellings of each word are tried. Each of them reads another set of fields. */
const SPELLING_STEPS_MAX = 3;
/** The number of words in one field whose spellings are tried. A field with more of them holds data. */
const WORDS_MAX = 8;
/** The number of attempts at a step that reads a new set of fields. The nth step with that set gets an nth of them. */
const ATTEMPTS_MAX = 24;
/** The number of attempts at such a step after an objection. */
const EXPLORING_ATTEMPTS = 4;
/** Each alteration may open another branch: a follower becomes a leader, and then its term matters. */
const ALTERATIONS_MAX = 4;
/** An invariant may tolerate a state for a while. */
const MUCH_LATER = seconds(3_600);
/** At this depth, only the view and its `durable`, `synced`, `volatile` and `options` are proxies. */
const SHALLOW = 2;
const UNALTERED: AlteredNodes = new Map();

/** Calls an invariant for one node of a world. */
type Call = (world: World<object>, id: NodeId) => unknown;

interface CallResult {
  readonly answer: 'holds' | 'objects' | 'throws';
  readonly reads: readonly Read[];
}

/** One step of a real run, which can be shown to an invariant again and again. */
interface TriedStep {
  readonly id: NodeId;
  readonly world: World<object>;
  readonly memory: unknown;
  readonly show: (altered: AlteredNodes, now?: Micros) => CallResult;
  /** Undoes the changes that `show` has made to the memory. */
  readonly restore: () => void;
}

/** Gathers evidence, over several runs, that one invariant can fail. */
export class InvariantTrial {
  hasObjected = false;
  /** The first objection to a state that was not altered. */
  violation: string | undefined;
  triedSteps = 0;
  readonly survey = new FieldSurvey();
  readonly memorySurvey = new MemorySurvey();
  private readonly random = new PlanRandom('invariant');
  /** The number of tried steps of this run that have read each set of fields. */
  private readonly situations = new Map<string, number>();
  /** The sets of fields that the tried steps of all runs have read. */
  private readonly knownSituations = new Set<string>();
  /** For each field and each of its words, the situations in which its spellings were tried. */
  private readonly spelled = new Map<string, Map<string, Set<string>>>();
  private earlier: View[] = [];
  private finishedRuns = 0;
  private steps = 0;
  private depthMax = Infinity;

  /** @param wholeRuns the number of runs that are watched to their end, even if nothing is in doubt */
  constructor(private readonly wholeRuns: number) {}

  get isDoubted(): boolean {
    const { missing, misspellings } = this.survey;
    return this.needsAlterations || missing.length > 0 || misspellings.length > 0;
  }

  get isSettled(): boolean {
    return this.finishedRuns >= this.wholeRuns && this.triedSteps >= SURVEYED_STEPS_MIN && !this.isDoubted;
  }

  private get needsAlterations(): boolean {
    return !this.hasObjected || this.memorySurvey.unfilled.length > 0;
  }

  endRun(): void {
    this.finishedRuns++;
    this.steps = 0;
    this.earlier = [];
    this.situations.clear();
  }

  /** Shows the invariant altered versions of a step before it sees the real one. */
  beforeStep(invariant: Invariant<object>, memory: unknown, node: View, world: World<object>): void {
    this.survey.lookForMissing(node);
    this.memorySurvey.take(memory);
    const hasNews = this.survey.takeNews(node);
    if (!this.random.chance(EARLY_STEPS / ++this.steps) && !hasNews) return;
    this.tryStep(memory, node.id, world, (shown, id) => {
      invariant.note?.(memory, shown.node(id)!, shown);
      return invariant.afterStep(memory, shown.node(id)!, shown);
    });
    if (this.needsAlterations && (hasNews || this.random.chance(0.3))) this.earlier.push(copyOf(node));
  }

  /** The final check may rely on the memory alone, so an altered step comes first. */
  beforeEnd(invariant: Invariant<object>, memory: unknown, world: World<object>): void {
    const running = world.nodes.filter(({ up }) => up);
    this.situations.clear();
    for (const node of this.random.sample(running, 3))
      this.tryStep(memory, node.id, world, (shown, id) => {
        invariant.note?.(memory, shown.node(id)!, shown);
        invariant.afterStep(memory, shown.node(id)!, shown);
        return invariant.atEnd?.(memory, shown);
      });
  }

  private tryStep(memory: unknown, id: NodeId, world: World<object>, call: Call): void {
    const restore = takeMemento([[memory]], new Set([world, ...world.nodes]), 'whole');
    const show = (altered: AlteredNodes, now = world.now): CallResult => {
      const result = resultOf(call, new WatchedWorld(world, altered, now, this.depthMax), id);
      this.memorySurvey.take(memory);
      return result;
    };
    const real = show(UNALTERED);
    restore();
    if (real.answer !== 'holds') {
      // The proxies may be the cause, for example if the invariant calls `structuredClone`.
      const holdsWithout = resultOf(call, new WatchedWorld(world, UNALTERED, world.now, 0), id).answer === 'holds';
      restore();
      if (holdsWithout) this.depthMax = Math.min(SHALLOW, this.depthMax - 1);
      return;
    }
    this.triedSteps++;
    this.survey.take(real.reads);
    const step = { id, world, memory, show, restore };
    const situation = situationOf(real.reads);
    for (const read of real.reads) if (this.isNewWord(read, situation)) this.trySpellings(step, read);
    this.tryAlterations(step, real.reads, situation);
  }

  private isNewWord({ pattern, value }: Read, situation: string): boolean {
    if (!isWord(value)) return false;
    const words = getOrInsert(this.spelled, pattern.join('.'), () => new Map());
    if (words.size >= WORDS_MAX && !words.has(value)) return false;
    const situations = getOrInsert(words, value, () => new Set());
    if (situations.size >= SPELLING_STEPS_MAX || situations.has(situation)) return false;
    situations.add(situation);
    return true;
  }

  private trySpellings({ world, memory, show, restore }: TriedStep, read: Read): void {
    const behaviour = (word: string): string => {
      const { answer, reads } = show(new Map([[read.node, withField(world.node(read.node)!, read.path, word)]]));
      const summary = `${answer} ${reads.length} ${situationOf(reads)} ${fingerprintOf(memory)}`;
      restore();
      return summary;
    };
    for (const spelling of recognizedSpellings(read.value as string, behaviour))
      this.survey.takeMisspelling(read, spelling);
  }

  private tryAlterations({ id, world, show, restore }: TriedStep, real: readonly Read[], situation: string): void {
    const { random, earlier, survey } = this;
    const donors: Donors = { random, world, earlier, valuesOf: (field) => survey.valuesOf(field) };
    // Even after an objection, the branches near a new situation may read a field that does not exist.
    const explored = this.knownSituations.has(situation) ? 0 : EXPLORING_ATTEMPTS;
    this.knownSituations.add(situation);
    const attempts = this.attemptsFor(situation);
    for (let attempt = 0; attempt < (this.needsAlterations ? attempts : explored); attempt++) {
      let altered = random.chance(0.3) ? withCopiedState(id, donors) : withAlteredField(UNALTERED, real, donors);
      for (let count = 0; count < ALTERATIONS_MAX; count++) {
        const { answer, reads } = show(altered);
        survey.takeAltered(reads);
        // A term that is too high, for example, is noticed only when the real term follows it.
        const followUp = (): CallResult =>
          random.chance(0.7) ? show(UNALTERED) : show(altered, world.now + MUCH_LATER);
        this.hasObjected ||= answer === 'objects' || (answer === 'holds' && followUp().answer === 'objects');
        restore();
        if (answer !== 'holds') break;
        altered = withAlteredField(altered, reads, donors);
      }
    }
  }

  private attemptsFor(situation: string): number {
    const count = (this.situations.get(situation) ?? 0) + 1;
    this.situations.set(situation, count);
    return Math.ceil(ATTEMPTS_MAX / count);
  }
}

function situationOf(reads: readonly Read[]): string {
  return [...new Set(reads.map(({ pattern }) => pattern.join('.')))].join();
}

/** An exception is no objection, because an altered state may break what the invariant rightly assumes. */
function resultOf(call: Call, world: WatchedWorld, id: NodeId): CallResult {
  const { reads } = world;
  try {
    return { answer: typeof call(world, id) === 'string' ? 'objects' : 'holds', reads };
  } catch {
    return { answer: 'throws', reads };
  }
}

function copyOf(node: View): View {
  const durable = clone(node.durable);
  return { ...plainView(node), durable, synced: durable, volatile: clone(node.volatile) };
}
