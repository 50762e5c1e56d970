import type { Aftermath } from '../../engine/control/aftermath.js';
import {
  Simulation,
  UsageError,
  type HostServices,
  type RunResult,
  type SimulationConfig,
} from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Watch } from '../check/watch.js';

type Examine<T> = (aftermath: Aftermath) => T;
type Services = Pick<HostServices, 'locatedWaits'>;

/** Makes a run again, without a trace or the caller's observer. The original run cannot be continued afterwards. */
export class Repetitions {
  constructor(
    private readonly original: Aftermath,
    private readonly configure: (host: Services) => { readonly config: SimulationConfig; readonly watch: Watch },
  ) {}

  unchanged<T>(host: Services, examine: Examine<T>): T {
    const { config, watch } = this.configure(host);
    const simulation = this.start(config);
    watch.follow(simulation);
    return simulation.runAndExamine(true, examine);
  }

  /** Ends at `until`, before the final phase would heal the faults. */
  withoutFinalReads<T>(examine: Examine<T>): T {
    const { finalPhase: _, observer: __, ...config } = this.configure({}).config;
    return this.start(config).runAndExamine(false, examine);
  }

  /**
   * Runs the workload on a healthy system. The run is twice as long, so that a stock which the original has used up runs
   * out here too. Returns undefined if it cannot be simulated.
   */
  withoutFaults(): RunResult | undefined {
    const { finalPhase: _, observer: __, clients, ...config } = this.configure({}).config;
    if (nodeKindOf(config.protocol).isRealTime === true) return undefined;
    const until = 2 * config.until;
    const healthy = {
      faults: [],
      interventions: [],
      choices: {},
      network: { ...config.network, loss: 0, duplicate: 0 },
    };
    try {
      return this.start({
        ...config,
        ...healthy,
        until,
        ...(clients && { clients: { ...clients, stop: until } }),
      }).runToEnd(false);
    } catch (error) {
      if (error instanceof UsageError) return undefined;
      throw error;
    }
  }

  private start(config: SimulationConfig): Simulation {
    this.original.close();
    return new Simulation(config);
  }
}
