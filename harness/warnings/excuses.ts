import { DEFAULT_TIMEOUT } from '../../engine/clients/client-phase.js';
import { isServed } from '../../engine/clients/is-served.js';
import type { UnknownOutcome } from '../../engine/clients/operation-ledger.js';
import type { Trouble } from '../../engine/control/aftermath.js';
import type { FaultPeriod } from '../../engine/faults/fault-periods.js';
import { seconds, type LinkRule, type Micros, type NetworkConfig } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { compileDistribution } from '../../engine/random/distribution.js';
import { loadPeriodsOf } from '../check/load-changes.js';
import { patienceOf } from '../check/stalls.js';
import type { JudgedRun } from '../run/scenario-run.js';

/** A lost packet, or the discovery of a dead connection, excuses the operations that begin within this time. */
const EFFECT_TIME = seconds(1);
const TAIL = 0.999;

/** Decides whether a fault, or a lossy network, explains an unknown outcome. */
export class Excuses {
  /** True if one round trip can outlast the clients' timeout. */
  readonly isSlow: boolean;
  /** True if messages can be lost, damaged or too late at any time. */
  readonly isLossy: boolean;
  /** The last time at which a disturbance began or ended. */
  readonly quietSince: Micros;
  readonly hasActiveFault: boolean;
  private readonly periods: readonly FaultPeriod[];

  constructor(
    private readonly run: JudgedRun,
    private readonly trouble: Trouble,
  ) {
    const { scenario, added } = run;
    const opening = scenario.clients?.opening;
    this.periods = [
      ...trouble.faults,
      ...loadPeriodsOf(scenario),
      // The fuzzer's administrative requests, such as a change of leader, disturb a system as faults do.
      ...(added.script ?? []).map(({ at }) => ({ from: at, to: at })),
    ];
    const rules = [scenario.network, added.network].flatMap(rulesOf);
    const { timeout = DEFAULT_TIMEOUT } = scenario.clients ?? {};
    this.isSlow = rules.some(({ latency }) => latency && 2 * compileDistribution(latency).sample(TAIL) >= timeout);
    this.isLossy = this.isSlow || rules.some(({ loss = 0, corrupt = 0 }) => loss + corrupt > 0);
    this.hasActiveFault = trouble.faults.some(({ to }) => to === Infinity);
    this.quietSince = this.periods.reduce(
      (last, { from, to }) => Math.max(last, to > trouble.now ? from : to),
      opening?.timeout === undefined ? 0 : opening.until,
    );
  }

  /** @param hasRecovered false if the request never worked again, so that the outcome is not known to be a delay */
  excuses(operation: UnknownOutcome, hasRecovered: boolean): boolean {
    const { startedAt, endedAt, workedAt } = operation;
    const patience = patienceOf(this.run.scenario);
    // With exponential back-off, a client may wait as long after an outage as the outage has lasted.
    const isHit = ({ from, to }: FaultPeriod): boolean =>
      from <= endedAt && (startedAt <= to + (to - from) + patience || (hasRecovered && workedAt <= to));
    return (
      this.periods.some(isHit) ||
      this.isDueToSettings(operation) ||
      (hasRecovered && this.isDueToStart(operation)) ||
      this.trouble.faultEffects.some((time) => time <= endedAt && startedAt <= time + EFFECT_TIME)
    );
  }

  private isDueToSettings({ startedAt, stack }: UnknownOutcome): boolean {
    const { scenario, added } = this.run;
    const { until = 0 } = scenario.clients?.opening ?? {};
    // The fuzzer's opening phase has more clients and shorter timeouts than the scenario allows for.
    const isHurried = startedAt < until || added.disk?.syncLatency !== undefined;
    // Programs report each lost packet, so an error that one of them throws needs a loss near it.
    return stack === undefined && (this.isLossy || isHurried);
  }

  /** A server does not listen at once, and a protocol may ignore requests until it has elected a leader. */
  private isDueToStart({ workedAt, startedAt, error }: UnknownOutcome): boolean {
    const { scenario, result } = this.run;
    if (!nodeKindOf(scenario.protocol).hasUserHandlers) return workedAt < 0 && error.includes('ECONNREFUSED');
    return startedAt < patienceOf(scenario) && startedAt < (result.history.find(isServed)?.time ?? 0);
  }
}

function rulesOf(network: NetworkConfig = {}): LinkRule[] {
  return [network, ...(network.links ?? [])];
}
