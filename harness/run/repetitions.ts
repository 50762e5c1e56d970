import type { Aftermath } from '../../engine/control/aftermath.js';
import {
  Simulation,
  UsageError,
  type HostServices,
  type Micros,
  type RunResult,
  type ScriptedOperation,
  type SimulationConfig,
  type Violation,
} from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Watch } from '../check/watch.js';
import type { Scenario } from '../schema/scenario.js';
import { violationInStep } from '../verdict/unrepeated.js';

type Examine<T> = (aftermath: Aftermath) => T;
type Services = Pick<HostServices, 'locatedWaits'>;

interface UndisturbedOptions {
  readonly until: Micros;
  readonly eventsMax?: number;
  /** Replaces the time at which the workload stops. With 0, the script is left out too. */
  readonly clientsStop: Micros | undefined;
  /** Replaces the script. */
  readonly script?: readonly ScriptedOperation[] | undefined;
}

/** Makes a run again, without a trace or the caller's observer. The original run cannot be continued afterwards. */
export class Repetitions {
  /** The first violation in a repetition that another execution of the same run did not have. */
  unrepeated: Violation | undefined;
  private readonly first: RunResult;

  constructor(
    private readonly original: Aftermath,
    private readonly configure: (host: Services) => { readonly config: SimulationConfig; readonly watch: Watch },
  ) {
    this.first = original.result;
  }

  unchanged<T>(host: Services, examine: Examine<T>): T {
    const { config, watch } = this.configure(host);
    const simulation = this.start(config);
    watch.follow(simulation);
    return simulation.runAndExamine(true, this.comparing(config, examine));
  }

  /** Ends at `until`, before the final phase would heal the faults. */
  withoutFinalReads<T>(examine: Examine<T>): T {
    const { finalPhase: _, observer: __, ...config } = this.configure({}).config;
    return this.start(config).runAndExamine(false, this.comparing(config, examine));
  }

  /**
   * Runs the workload on a healthy system. The run is twice as long, so that a stock which the original has used up runs
   * out here too. Returns undefined if it cannot be simulated.
   */
  withoutFaults<T>({ until }: Scenario, examine: Examine<T>, script?: readonly ScriptedOperation[]): T | undefined {
    return this.undisturbed({ until: 2 * until, clientsStop: 2 * until, script }, examine);
  }

  /** Runs a healthy system, whose standby nodes still start. Returns undefined if it cannot be simulated. */
  undisturbed<T>({ until, eventsMax, clientsStop, script }: UndisturbedOptions, examine: Examine<T>): T | undefined {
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
      ...(script && { script }),
      ...(clientsStop === 0 && { script: [] }),
      ...(eventsMax !== undefined && { budget: { ...budget, events: eventsMax } }),
    };
    try {
      const [seen, examined] = this.start(healthy).runAndExamine(
        false,
        (aftermath) => [violationInStep(aftermath.result), examine(aftermath)] as const,
      );
      if (seen !== undefined) this.confirm(seen, healthy);
      return examined;
    } catch (error) {
      if (error instanceof UsageError) return undefined;
      throw error;
    }
  }

  /** A violation under another plan says nothing about the original run, provided that both runs repeat themselves. */
  private confirm(seen: Violation, config: SimulationConfig): void {
    const hasRecurred = violationInStep(this.start(config).run()) !== undefined;
    if (hasRecurred) this.unchanged({}, () => undefined);
    else this.unrepeated ??= seen;
  }

  /** Notes a violation in a step that the original run has taken without one. */
  private comparing<T>({ until }: SimulationConfig, examine: Examine<T>): Examine<T> {
    return (aftermath) => {
      const { result } = aftermath;
      const isWithinOriginal = result.virtualTime < Math.min(until, this.first.virtualTime);
      if (isWithinOriginal) this.unrepeated ??= violationInStep(result);
      return examine(aftermath);
    };
  }

  private start(config: SimulationConfig): Simulation {
    this.original.close();
    return new Simulation(config);
  }
}
