import { takeMemento } from '../../engine/control/memento.js';
import { clone, seconds, type Invariant, type NodeId, type World } from '../../engine/index.js';
import { PlanRandom } from '../../harness/swarm/plan-random.js';
import { withAlteredField, withCopiedState, type Donors } from './alterations.js';
import { FieldSurvey } from './field-survey.js';
import { plainView, WatchedWorld, type AlteredNodes, type Read, type View } from './watched-world.js';

/** A run's step `n` is tried with the probability `EARLY_STEPS / n`, because memories grow and are slower to restore. */
const EARLY_STEPS = 12;
/** The number of steps at which the reads of an invariant are recorded, even if it has objected before. */
const SURVEYED_STEPS_MIN = 40;
/** The number of attempts at a step that reads a new set of fields. The nth step with that set gets an nth of them. */
const ATTEMPTS_MAX = 24;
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

/** Gathers evidence, over several runs, that one invariant can fail. */
export class InvariantTrial {
  hasObjected = false;
  triedSteps = 0;
  readonly survey = new FieldSurvey();
  private readonly random = new PlanRandom('invariant');
  /** The number of tried steps of this run that have read each set of fields. */
  private readonly situations = new Map<string, number>();
  private earlier: View[] = [];
  private steps = 0;
  private depthMax = Infinity;

  get isSettled(): boolean {
    return this.hasObjected && this.triedSteps >= SURVEYED_STEPS_MIN && this.survey.missing.length === 0;
  }

  beginRun(): void {
    this.steps = 0;
    this.earlier = [];
    this.situations.clear();
  }

  /** Shows the invariant altered versions of a step before it sees the real one. */
  beforeStep(invariant: Invariant<object>, memory: unknown, node: View, world: World<object>): void {
    this.survey.lookForMissing(node);
    const hasNews = !this.hasObjected && this.survey.takeNews(node);
    if (!this.random.chance(EARLY_STEPS / ++this.steps) && !hasNews) return;
    this.tryStep(memory, node.id, world, (shown, id) => {
      invariant.note?.(memory, shown.node(id)!, shown);
      return invariant.afterStep(memory, shown.node(id)!, shown);
    });
    if (!this.hasObjected && (hasNews || this.random.chance(0.3))) this.earlier.push(copyOf(node));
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
    const show = (altered: AlteredNodes, now = world.now): CallResult =>
      resultOf(call, new WatchedWorld(world, altered, now, this.depthMax), id);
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
    if (this.hasObjected) return;
    const { random, earlier, survey } = this;
    const donors: Donors = { random, world, earlier, valuesOf: (field) => survey.valuesOf(field) };
    for (let left = this.attemptsFor(real.reads); left > 0 && !this.hasObjected; left--) {
      let altered = random.chance(0.3) ? withCopiedState(id, donors) : withAlteredField(UNALTERED, real.reads, donors);
      for (let count = 0; count < ALTERATIONS_MAX && !this.hasObjected; count++) {
        const { answer, reads } = show(altered);
        // A term that is too high, for example, is noticed only when the real term follows it.
        const followUp = (): CallResult =>
          random.chance(0.7) ? show(UNALTERED) : show(altered, world.now + MUCH_LATER);
        this.hasObjected = answer === 'objects' || (answer === 'holds' && followUp().answer === 'objects');
        restore();
        if (answer === 'throws') break;
        altered = withAlteredField(altered, reads, donors);
      }
    }
  }

  private attemptsFor(reads: readonly Read[]): number {
    const situation = [...new Set(reads.map(({ pattern }) => pattern.join('.')))].join();
    const count = (this.situations.get(situation) ?? 0) + 1;
    this.situations.set(situation, count);
    return Math.ceil(ATTEMPTS_MAX / count);
  }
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
