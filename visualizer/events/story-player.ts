import { signal, type ReadonlySignal } from '@preact/signals';
import type { RunModel } from '../../report/model/run-model.js';
import type { StoryItem } from '../../report/model/story.js';

/** How long a quiet stretch takes at most, and how long a line of the story stays. */
const APPROACH_SECONDS = 0.5;
const LINE_SECONDS = 1;
const LETTER_SECONDS = 0.035;

/** Passes the time of a run as a person would tell it: quickly where nothing happens, with a stop at each line of the story. */
export class StoryTeller {
  private readonly line = signal<StoryItem | null>(null);
  private toRead = 0;
  private slowUntil = 0;

  /** @param usualRate microseconds of the run in a second, at which messages can be seen */
  constructor(
    private readonly model: RunModel,
    private readonly usualRate: number,
  ) {}

  /** The line at which it has stopped. */
  get told(): ReadonlySignal<StoryItem | null> {
    return this.line;
  }

  /** Goes on without the line. */
  forget(): void {
    this.toRead = 0;
    this.line.value = null;
  }

  /**
   * Lets seconds before the screen pass.
   *
   * @param cursor position of the last event that has happened
   * @returns the instant in the run then, or the line that is told now
   */
  advance(seconds: number, cursor: number, now: number): number | StoryItem {
    this.toRead -= seconds;
    if (this.toRead > 0) return now;
    this.line.value = null;
    const { story, timeOf, endTime, flightUs } = this.model;
    const next = story.find(
      // A fault and what it does at the same instant are told once.
      ({ at, kind }) => at > cursor && kind !== 'mark' && (kind !== 'fault' || timeOf(at) > now),
    );
    const gap = (next === undefined ? endTime : timeOf(next.at)) - now;
    const isSlow = now < this.slowUntil || gap < 2 * flightUs;
    const us = seconds * (isSlow ? this.usualRate : Math.max(this.usualRate, gap / APPROACH_SECONDS));
    if (next === undefined || us < gap) return now + us;
    this.line.value = next;
    this.toRead = LINE_SECONDS + LETTER_SECONDS * next.text.length;
    // What follows from it is worth seeing.
    this.slowUntil = timeOf(next.at) + 2 * flightUs;
    return next;
  }
}
