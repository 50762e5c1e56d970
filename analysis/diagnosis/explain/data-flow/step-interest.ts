import { isTimestamp } from '../words.js';
import type { Fact } from './fact.js';
import type { RecordedStep } from './recorded-steps.js';
import type { StepHistory } from './step-history.js';

/** The factor for each trait of a step. The values were fitted to the planted bugs that are not held out. */
const FACTOR = {
  restart: 4,
  /** The delivery of a late or duplicated message. */
  disturbed: 3,
  /** The last occurrence of a behaviour that began with the faults, and goes on in a liveness failure. */
  stuck: 3,
  marked: 1.5,
  request: 0.65,
  /** A step before the first request. */
  initial: 0.6,
  /** The traced write is only a timestamp. */
  bookkeeping: 0.5,
  /** A node's first start, which only sets up its state. */
  firstStart: 0.2,
} as const;
/** The bonus for behaviour that occurs once in the run. It shrinks as the behaviour becomes routine. */
const RARE_BONUS = 1.5;
/** A behaviour goes on if it still occurs after this fraction of the run's events. */
const LATE_FRACTION = 0.7;

/** Rates how likely a step is to contain a mistake, apart from the data that leads to it. */
export class StepInterest {
  private readonly byBehaviour: ReadonlyMap<string, readonly RecordedStep[]>;
  private readonly stuck: ReadonlySet<RecordedStep>;
  private readonly firstRequest: number;
  private readonly end: number;

  constructor(
    private readonly history: StepHistory,
    isLiveness: boolean,
  ) {
    const { steps, trace } = history;
    this.byBehaviour = Map.groupBy(steps, (step) => history.behaviourOf(step));
    this.firstRequest = steps.find(isRequest)?.event.id ?? 0;
    this.end = steps.at(-1)?.event.id ?? 1;
    const [fault] = trace.events(['fault']);
    const since = Math.min(
      fault?.id ?? Infinity,
      steps.find((step) => history.isDisturbed(step))?.event.id ?? Infinity,
    );
    const novel = isLiveness ? [...this.byBehaviour.values()].filter(([first]) => first!.event.id >= since) : [];
    const repeated = novel
      .flatMap((same) => [...Map.groupBy(same, ({ node }) => node.id).values()])
      .filter(({ length }) => length > 1);
    this.stuck = new Set(
      repeated.map((same) => same.at(-1)!).filter(({ event }) => event.id > LATE_FRACTION * this.end),
    );
  }

  /** Returns the steps that may belong in a story although no data leads to them. */
  conspicuous(): RecordedStep[] {
    return this.history.steps.filter(
      (step) => this.stuck.has(step) || this.history.isDisturbed(step) || isRestart(step),
    );
  }

  /** Multiplies the factors of a fact's step. Rarity counts twice, and the end of the run twice as much as its start. */
  of({ step, paths = [] }: Fact): number {
    const { history } = this;
    const { event } = step;
    const traits: Record<keyof typeof FACTOR, boolean> = {
      restart: isRestart(step),
      disturbed: history.isDisturbed(step),
      stuck: this.stuck.has(step),
      marked: history.caused(event.id, 'mark').length > 0,
      request: isRequest(step),
      initial: event.id < this.firstRequest,
      bookkeeping: paths.length > 0 && paths.every(isTimestamp),
      firstStart: event.why === 'first',
    };
    const rarity = 1 + RARE_BONUS / Math.sqrt(this.byBehaviour.get(history.behaviourOf(step))!.length);
    return Object.entries(FACTOR).reduce(
      (product, [trait, factor]) => (traits[trait as keyof typeof FACTOR] ? product * factor : product),
      rarity * rarity * (1 + event.id / this.end),
    );
  }
}

function isRequest({ title }: RecordedStep): boolean {
  return title.startsWith('onRequest.');
}

function isRestart({ event }: RecordedStep): boolean {
  return event.kind === 'start' && event.why !== 'first';
}
