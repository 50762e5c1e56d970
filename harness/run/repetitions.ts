import type { Aftermath } from '../../engine/control/aftermath.js';
import {
  Simulation,
  UsageError,
  type HostServices,
  type Micros,
  type RunResult,
  type SimulationConfig,
} from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Watch } from '../check/watch.js';
import type { Scenario } from '../schema/scenario.js';

type Examine<T> = (aftermath: Aftermath) => T;
type Services = Pick<HostServices, 'locatedWaits'>;

interface UndisturbedOptions {
  readonly until: Micros;
  readonly eventsMax?: number;
  /** Replaces the time at which the workload stops. With 0, the script is left out too. */
  readonly clientsStop: Micros | undefined;
}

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
  withoutFaults({ until }: Scenario): RunResult | undefined {
    return this.undisturbed({ until: 2 * until, clientsStop: 2 * until }, ({ result }) => result);
  }

  /** Runs a healthy system, whose standby nodes still start. Returns undefined if it cannot be simulated. */
  undisturbed<T>({ until, eventsMax, clientsStop }: UndisturbedOptions, examine: Examine<T>): T | undefined {
    const { finalPhase: _, observer: __, ...config } = this.configure({}).config;
    const { protocol, clients, faults = [], network, budget } = config;
    if (nodeKindOf(protocol).isRealTime === true) return undefined;
    const healthy = {
      ...config,
      until,
      faults: faults.filter((fault) => fault.do === 'start'),
      interventions: [],
      choices: {},
      network: { ...network, loss: 0, duplicate: 0 },
      ...(clients && clientsStop !== undefined && { clients: { ...clients, stop: clientsStop } }),
      ...(clientsStop === 0 && { script: [] }),
      ...(eventsMax !== undefined && { budget: { ...budget, events: eventsMax } }),
    };
    try {
      return this.start(healthy).runAndExamine(false, examine);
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
