import {
  UsageError,
  type Micros,
  type Simulation,
  type SimulationConfig,
  type StateService,
} from '../../engine/index.js';
import { ms } from '../../engine/time.js';
import { nodesOf } from '../../harness/schema/nodes-of.js';
import type { Scenario } from '../../harness/schema/scenario.js';
import { shares } from './availability.js';
import { BOUNDS, SETTLING } from './cap-run.js';
import type { Instance, InstanceService, Separation, ServiceRun } from './instance-service.js';

const SAMPLES_EVERY = ms(100);
/** The number of moments at which each node needs service. */
const DEMANDS = 10;
/** A demand is met by any later sample within the time bound. */
const SAMPLES = DEMANDS + BOUNDS[2] / SAMPLES_EVERY;

/** Reads the service from the nodes' states. As with a request to a store, it may come late, within the time bound. */
export class StateObserver implements InstanceService {
  readonly says: string;
  readonly nodes: readonly string[];
  readonly usesScript = true;
  readonly horizon: Micros;
  readonly measuringTime = SETTLING + SAMPLES * SAMPLES_EVERY;

  constructor(
    private readonly scenario: Scenario,
    private readonly service: StateService<object>,
  ) {
    this.says = service.says;
    this.nodes = nodesOf(scenario).filter((node) => scenario.standby?.includes(node) !== true);
    this.horizon = Math.max(scenario.until, SETTLING);
  }

  endpointsOf(nodes: readonly string[]): string[] {
    return [...nodes];
  }

  /** The script may be what starts the instance. */
  configure(config: SimulationConfig): SimulationConfig {
    return { ...config, script: this.scenario.script ?? [] };
  }

  findInstance(simulation: Simulation): Instance {
    const servedAt = new Map<string, Micros>();
    const steps = new Set<Micros>();
    while (servedAt.size < this.nodes.length && simulation.step()) {
      steps.add(simulation.now);
      for (const node of this.servedNow(simulation, [this.nodes]))
        if (!servedAt.has(node)) servedAt.set(node, simulation.now);
    }
    const to = Math.max(0, ...servedAt.values());
    const served = this.nodes.filter((node) => servedAt.has(node));
    const providers = new Set(served.map((node) => this.providerOf(simulation, node)));
    const leader = providers.size === 1 ? [...providers][0] : undefined;
    return { from: 0, to, steps: [...steps].filter((time) => time <= to), served, leader };
  }

  observe(simulation: Simulation, { to, groups }: Separation): ServiceRun {
    const samples = Array.from({ length: SAMPLES }, (_, i) => {
      simulation.goTo({ time: to - (SAMPLES - i) * SAMPLES_EVERY });
      return this.servedNow(simulation, groups);
    });
    const served: ServiceRun['served'] = (nodes, bound) => {
      const isMet = (node: string, demand: number): boolean =>
        samples.slice(demand, demand + bound / SAMPLES_EVERY + 1).some((sample) => sample.includes(node));
      const demands = nodes.flatMap((node) => Array.from({ length: DEMANDS }, (_, demand) => isMet(node, demand)));
      return shares({ asked: demands.length, ok: demands.filter(Boolean).length, failed: 0 });
    };
    return { result: simulation.run(), served };
  }

  private servedNow(simulation: Simulation, groups: Separation['groups']): string[] {
    const providers = new Map(this.nodes.map((node) => [node, this.providerOf(simulation, node)]));
    const sideOf = (node: string): readonly (readonly string[])[] => groups.filter((group) => group.includes(node));
    // A node that no partition separates, such as a database, is in no group.
    const canReach = (node: string, other: string): boolean =>
      sideOf(other).length === 0 || sideOf(node).some((group) => group.includes(other));
    return this.nodes.filter((node) => {
      const provider = providers.get(node);
      return provider !== undefined && providers.get(provider) === provider && canReach(node, provider);
    });
  }

  private providerOf(simulation: Simulation, node: string): string | undefined {
    const view = simulation.node(node);
    if (view?.up !== true) return undefined;
    try {
      return this.service.provider(view) ?? undefined;
    } catch (error) {
      throw new UsageError(
        'cap',
        `${this.scenario.name}: the function that names the provider or leader of ${node} threw ${String(error)}`,
      );
    }
  }
}
