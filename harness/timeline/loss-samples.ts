import type { Fault, Micros } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import { totalLength, unitedPeriods } from './periods.js';
import type { PlanChange } from './plan-changes.js';

/**
 * The time that is shared among the periods with a lossy fault, and among the others if the network itself loses messages.
 * Both are multiples of `Steadiness.unit`, and are divided in proportion to the periods' true lengths.
 */
const BUDGETS = { faults: 2_000, network: 500 } as const;
/** A network that loses fewer messages gets no longer samples. */
const SAMPLED_LOSS_MIN = 0.001;

function losesSome(fault: Fault): boolean {
  if (fault.do !== 'link') return false;
  const { loss = 0, corrupt = 0 } = fault.rule;
  return (loss > 0 && loss < 1) || corrupt > 0;
}

/**
 * Decides how long the samples of a plan must be while messages are lost at random. At 30 % loss, for example, Raft serves
 * for seconds at a time, and then holds an election. Two quiet seconds do not show that.
 */
export class LossSamples {
  private readonly faults: readonly Fault[];
  private readonly networkLoss: number;
  private readonly timeWithLossyFaults: Micros;

  /** @param loadEnd the time at which the clients stop */
  constructor(
    { faults = [], network = {} }: Scenario,
    changes: readonly PlanChange[],
    private readonly loadEnd: Micros,
  ) {
    this.faults = faults;
    const losses = [network, ...(network.links ?? [])].map(({ loss = 0 }) => (loss < 1 ? loss : 0));
    this.networkLoss = losses.reduce((most, loss) => Math.max(most, loss));
    const endOf = new Map(changes.flatMap(({ time, ends }) => ends.map((number) => [number, time] as const)));
    const lossy = changes.flatMap(({ time, begins }) =>
      begins
        .filter((number) => losesSome(faults[number]!))
        .map((number) => ({ from: time, to: endOf.get(number) ?? loadEnd })),
    );
    this.timeWithLossyFaults = totalLength(unitedPeriods(lossy));
  }

  /** @param active the indices of the active faults */
  isLossy(active: Iterable<number>): boolean {
    return this.networkLoss > 0 || this.hasLossyFault(active);
  }

  /** Returns the least number of units to simulate of an interval, or undefined if it needs no sample for loss. */
  unitsFor(active: Iterable<number>, length: Micros): number | undefined {
    if (this.hasLossyFault(active)) return (BUDGETS.faults * length) / this.timeWithLossyFaults;
    return this.networkLoss < SAMPLED_LOSS_MIN ? undefined : (BUDGETS.network * length) / this.loadEnd;
  }

  private hasLossyFault(active: Iterable<number>): boolean {
    return [...active].some((number) => losesSome(this.faults[number]!));
  }
}
