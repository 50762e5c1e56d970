import type { Stop } from './caption-stops.js';
import type { Pace } from './stage-pacer.js';

/** The time that a typical message takes to cross the screen. */
const FLIGHT_SECONDS = 0.8;
/** This many message latencies before a stop are played at the normal rate. */
const FOLLOWED_FLIGHTS = 2;
/** Anything before them takes at most this long. */
const SKIP_SECONDS = 1;
/** Playback above this multiple of the normal rate is labelled as fast-forward. */
const FAST_FORWARD = 3;

/** Sets the speed of playback from one press of a presenter's key to its stop, which is reached within three seconds. */
export class StopApproach {
  /** The rates are in simulated microseconds per second. */
  private readonly usualRate: number;
  private readonly skipRate: number;
  private readonly skipsUntil: number;

  constructor(
    readonly stop: Stop,
    now: number,
    flightUs: number,
  ) {
    this.usualRate = Math.max(1, flightUs) / FLIGHT_SECONDS;
    this.skipsUntil = stop.time - FOLLOWED_FLIGHTS * flightUs;
    this.skipRate = Math.max(this.usualRate, (this.skipsUntil - now) / SKIP_SECONDS);
  }

  /** Returns the simulated time after `seconds` more of playback. It may be beyond the stop. */
  advance(seconds: number, now: number): number {
    if (now >= this.skipsUntil) return now + seconds * this.usualRate;
    return Math.min(this.skipsUntil, now + seconds * this.skipRate);
  }

  paceAt(now: number): Pace {
    return now < this.skipsUntil && this.skipRate > FAST_FORWARD * this.usualRate ? 'fast forward' : 'normal';
  }
}
