import type { Period } from '../../../harness/load/service-sample.js';
import { ascending } from '../ascending.js';
import { FIRST_CAPACITY, grown } from '../growing.js';
import type { ReadOptions } from '../read-options.js';
import { SecondPass } from '../second-pass.js';
import { ROWS, type InputLog } from '../table/input-log.js';
import type { ObservedTime } from './observed-time.js';
import { DOWN, rhythmOf, SampledStates, UNOBSERVED, UP, type NodeState, type StateSink } from './sampled-states.js';

/** The number of changes that are held back in case a later row is out of order. Each takes 17 bytes. */
const HELD_MAX = 200_000;

/** The trace that receives the outages and the observed periods. Its period is that of the rows so far. */
interface StateTarget extends Period {
  readonly log: InputLog;
  readonly options: ReadOptions;
  readonly observed: ObservedTime;
  outage(node: number, from: number, to: number, line: number): void;
}

/** A node's latest state, with the time and the line at which it began. */
interface Current {
  state: NodeState;
  since: number;
  line: number;
}

/**
 * Turns state changes and samples, in any order, into outages and observed periods. The first changes are held back. If
 * they are in time order for each node, the rest are processed as they arrive, so that memory does not grow with the number
 * of rows. Otherwise all changes are held and sorted at the end.
 */
export class StateLog {
  /** True if the format does not say whether its rows are changes or periodic samples. */
  mayBeSamples = false;
  /** True if a node whose first row says up has only then joined the fleet. */
  listsArrivals = false;
  /** The time of each node's latest row. */
  private readonly latest: number[] = [];
  private readonly current: (Current | undefined)[] = [];
  private held: HeldChanges | null = new HeldChanges();
  private samples: SampledStates | undefined;
  private forwardSteps = 0;
  private backwardSteps = 0;

  constructor(private readonly into: StateTarget) {}

  /** @throws SecondPass if the change is out of order and the earlier ones are no longer held */
  add(node: number, time: number, state: NodeState, line: number): void {
    const { latest, held } = this;
    const { log, options } = this.into;
    while (node >= latest.length) {
      latest.push(-Infinity);
      this.current.push(undefined);
    }
    const before = latest[node]!;
    latest[node] = time;
    if (held === null) {
      if (time >= before) return (this.samples?.add ?? this.apply)(node, time, state, line);
      const message = `${log.locate(line)}: the row is out of time order, after more than ${HELD_MAX} rows in order`;
      throw new SecondPass(message, 'pass --unsorted', { unsorted: true });
    }
    if (time < before) this.backwardSteps++;
    else if (time > before && before > -Infinity) this.forwardSteps++;
    held.add(node, time, state, line);
    if (held.length >= HELD_MAX && this.backwardSteps === 0 && options.unsorted !== true) this.release();
  }

  private release(): void {
    const { held } = this;
    if (held === null) return;
    this.held = null;
    // In a file with the newest row first, rows with equal times are also in reverse order.
    if (this.backwardSteps > this.forwardSteps) held.reverse();
    const order = this.backwardSteps > 0 ? ascending(held.time.subarray(0, held.length)) : null;
    const replay = (sink: StateSink): void => {
      for (let at = 0; at < held.length; at++) {
        const index = order === null ? at : order[at]!;
        sink(held.node[index]!, held.time[index]!, held.state[index] as NodeState, held.line[index]!);
      }
    };
    if (this.mayBeSamples) this.samples = this.samplesIn(replay);
    replay(this.samples?.add ?? this.apply);
  }

  private samplesIn(replay: (sink: StateSink) => void): SampledStates | undefined {
    const { log, options, observed } = this.into;
    const { isSampled, copySeconds } = rhythmOf(replay);
    log.applicable.add('everySeconds');
    if (!isSampled && options.everySeconds === undefined) return undefined;
    return new SampledStates(copySeconds, options.everySeconds, this.apply, observed);
  }

  private readonly apply: StateSink = (node, time, state, line) => {
    const current = (this.current[node] ??= { state: this.stateBefore(state), since: -Infinity, line });
    if (state === current.state) return;
    if (current.state !== UNOBSERVED) this.into.observed.add(node, current.since, time);
    if (current.state === DOWN) {
      if (time === current.since && state === UP)
        this.into.log.remark('the node is both down and up at this time; is the node column right?', line, ROWS);
      this.into.outage(node, current.since, time, current.line);
    }
    current.state = state;
    current.since = time;
    current.line = line;
  };

  /** Returns the state of a node before its first row. */
  private stateBefore(first: NodeState): NodeState {
    return this.samples !== undefined || (this.listsArrivals && first === UP) ? UNOBSERVED : UP;
  }

  /** Processes the held changes, and returns the nodes that are still down at the end of the trace. */
  finish(): { readonly node: number; readonly since: number; readonly line: number }[] {
    const { log, observed, to: end } = this.into;
    this.release();
    this.samples?.finish(this.into);
    if (this.latest.length > 0) log.applicable.add('unsorted');
    const last = this.current.flatMap((current, node) => (current === undefined ? [] : { ...current, node }));
    for (const { node, state, since } of last) observed.add(node, since, state === UNOBSERVED ? since : Infinity);
    const down = last.filter(({ state }) => state === DOWN);
    // If every remaining node goes down at the last instant, as in .evt files, that is the end of the measurement.
    const isEnd = down.length === this.current.length && down.filter(({ since }) => since === end).length > 1;
    if (isEnd) log.note('all nodes go down at the last time in the file; treated as the end of the measurement');
    return isEnd ? down.filter(({ since }) => since < end) : down;
  }
}

class HeldChanges {
  length = 0;
  node = new Uint32Array(FIRST_CAPACITY);
  line = new Uint32Array(FIRST_CAPACITY);
  time = new Float64Array(FIRST_CAPACITY);
  state = new Uint8Array(FIRST_CAPACITY);

  add(node: number, time: number, state: NodeState, line: number): void {
    if (this.length === this.node.length)
      [this.node, this.line, this.time, this.state] = [
        grown(this.node),
        grown(this.line),
        grown(this.time),
        grown(this.state),
      ];
    const index = this.length++;
    this.node[index] = node;
    this.line[index] = line;
    // Adding 0 turns −0 into 0. The radix sort would treat the bits of −0 as a large number.
    this.time[index] = time + 0;
    this.state[index] = state;
  }

  reverse(): void {
    for (const column of [this.node, this.line, this.time, this.state]) column.subarray(0, this.length).reverse();
  }
}
