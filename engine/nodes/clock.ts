import type { Endpoint } from '../kernel/numbers.js';
import { DULL, toInteger, type Choices } from '../random/choices.js';
import { UsageError } from '../errors.js';
import type { Micros } from '../time.js';

/**
 * Properties of the nodes' clocks. By default no two nodes share one: each has an offset and a drift of its own, drawn when the clock
 * is first used.
 */
export interface ClockConfig {
  /** Wall clocks are off by up to this much, either way. Default 50 ms. */
  readonly offsetMax?: Micros;
  /** Clocks run fast or slow by up to this much, in parts per million. Default 50. */
  readonly driftPpmMax?: number;
  /**
   * Do the clocks stand still, all at 0, until a hand lets one go on (`tick`)? The timers of a node wait for its clock. Default false.
   */
  readonly byHand?: boolean;
}

/** Every node sees true time. Only a scenario that says so gets it. */
export const TRUE_CLOCKS: ClockConfig = { offsetMax: 0, driftPpmMax: 0 };

const OFFSET_MAX = 50_000;
const DRIFT_PPM_MAX = 50;
/** Monotonic clocks start anywhere within an hour, so that comparing two nodes' makes no sense, as in nature. */
const BOOT_MAX = 3_600_000_000;
/** A clock that stands still or runs backwards is a jump, not a drift. */
export const DRIFT_PPM_LIMIT = 900_000;
/** The drift of a clock that stands still. */
const STANDS_STILL_PPM = -1_000_000;
/**
 * Where clocks go by hand, a timer is pending at this time plus the time that its node's clock will show then. No run gets that far by
 * itself: it is 142 years.
 */
export const BY_HAND: Micros = 4_503_599_627_370_496;

/** The clocks of all nodes, in columns, made when first used. */
export class Clocks {
  private readonly made: Uint8Array;
  private readonly ppm: Float64Array;
  private readonly anchorTrue: Float64Array;
  private readonly anchorLocal: Float64Array;
  private readonly wallOffset: Float64Array;
  private readonly perfect: boolean;
  readonly areByHand: boolean;

  constructor(
    capacity: number,
    private readonly config: ClockConfig,
    private readonly choices: Choices,
    private readonly nameOf: (index: Endpoint) => string,
  ) {
    this.areByHand = config.byHand === true;
    this.perfect = !this.areByHand && config.offsetMax === 0 && config.driftPpmMax === 0;
    this.made = new Uint8Array(capacity);
    this.ppm = new Float64Array(capacity);
    this.anchorTrue = new Float64Array(capacity);
    this.anchorLocal = new Float64Array(capacity);
    this.wallOffset = new Float64Array(capacity);
  }

  /** Has the node's clock been drawn? */
  isSet(node: Endpoint): boolean {
    return this.made[node] !== 0;
  }

  monotonic(node: Endpoint, now: Micros): Micros {
    if (this.made[node] === 0) this.make(node);
    return this.local(node, now);
  }

  wall(node: Endpoint, now: Micros): Micros {
    if (this.made[node] === 0) this.make(node);
    return now + Math.floor(((now - this.anchorTrue[node]!) * this.ppm[node]!) / 1e6) + this.wallOffset[node]!;
  }

  /**
   * The true time at which a delay on the node's own clock is over. As both are rounded to whole microseconds, this one up, it is
   * never too short on that clock: floor(a + b) ≥ floor(a) + floor(b).
   */
  after(node: Endpoint, delay: Micros, now: Micros): Micros {
    if (this.perfect && this.made[node] === 0) return now + delay;
    if (this.made[node] === 0) this.make(node);
    const ppm = this.ppm[node]!;
    if (ppm === STANDS_STILL_PPM) return BY_HAND + this.local(node, now) + delay;
    return now + (ppm === 0 ? delay : Math.ceil((delay * 1e6) / (1e6 + ppm)));
  }

  driftOf(node: Endpoint): number {
    if (this.made[node] === 0) this.make(node);
    return this.ppm[node]!;
  }

  /** Sets the drift from now on. Pending timers are the caller's to move. */
  setDrift(node: Endpoint, ppm: number, now: Micros): void {
    if (this.areByHand)
      throw new UsageError(
        'clock-drift',
        'the clocks of this run go by hand, so that none can drift',
        'tick it instead',
      );
    if (!(Math.abs(ppm) <= DRIFT_PPM_LIMIT)) {
      throw new UsageError(
        'clock-drift',
        `a clock's drift of ${ppm} ppm (at most ${DRIFT_PPM_LIMIT} either way was expected)`,
      );
    }
    const local = this.monotonic(node, now);
    // The wall clock goes on from where it is, too.
    this.wallOffset[node] = this.wall(node, now) - now;
    this.anchorTrue[node] = now;
    this.anchorLocal[node] = local;
    this.ppm[node] = ppm;
  }

  /** From now on, until it drifts or jumps, the wall clock is off by this much. */
  setOffset(node: Endpoint, offset: Micros): void {
    if (this.made[node] === 0) this.make(node);
    this.wallOffset[node] = offset;
  }

  /** A clock that stands still goes on by this much. */
  goOn(node: Endpoint, by: Micros): void {
    if (this.made[node] === 0) this.make(node);
    this.anchorLocal[node]! += by;
    this.wallOffset[node]! += by;
  }

  /** The wall clock jumps; the monotonic one never does. */
  jump(node: Endpoint, by: Micros): void {
    if (this.made[node] === 0) this.make(node);
    this.wallOffset[node]! += by;
  }

  private local(node: Endpoint, now: Micros): Micros {
    const elapsed = now - this.anchorTrue[node]!;
    return this.anchorLocal[node]! + elapsed + Math.floor((elapsed * this.ppm[node]!) / 1e6);
  }

  private make(node: Endpoint): void {
    this.made[node] = 1;
    if (this.areByHand) this.ppm[node] = STANDS_STILL_PPM;
    if (this.perfect || this.areByHand) return;
    const offsetMax = this.config.offsetMax ?? OFFSET_MAX;
    const driftMax = this.config.driftPpmMax ?? DRIFT_PPM_MAX;
    // Not kept: these three choices are all that a clock ever draws.
    const stream = this.choices.stream('clock', this.nameOf(node), DULL.middle);
    this.anchorLocal[node] = toInteger(this.choices.draw(stream), 0, BOOT_MAX);
    this.wallOffset[node] = toInteger(this.choices.draw(stream), -offsetMax, offsetMax);
    this.ppm[node] = toInteger(this.choices.draw(stream), -driftMax, driftMax);
    this.choices.retire(stream);
  }
}
