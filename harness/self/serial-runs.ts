import { definedFields, getOrInsert } from '../../checkers/maps.js';
import { toJson } from '../../engine/content/plain.js';
import type { Observation } from '../../engine/control/aftermath.js';
import { SteeredRun } from '../../engine/control/steered-run.js';
import type { Micros, ScriptedOperation, SimulationConfig } from '../../engine/index.js';
import { ms, seconds } from '../../engine/time.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';

/** Requests to run one at a time. */
export interface SerialPlan {
  readonly steps: readonly { readonly pause: Micros; readonly operation: Omit<ScriptedOperation, 'at'> }[];
  /** The time between the last reply and the reading of the state. */
  readonly settle: Micros;
  /** Nodes to restart first. */
  readonly restarted: readonly string[];
}

/**
 * Runs a plan. Each variant has other randomness and timing.
 * @returns the replies in the order of the steps, or the reason why the run failed
 */
export type SerialRunner = (plan: SerialPlan, variant: number) => Observation | string;

/** The network's latency in experiments. It is short, so that a new connection does not keep two requests apart. */
export const LATENCY: Micros = 20;
export const CLIENTS = 3;
const NEVER: Micros = seconds(1_000_000);
const KEPT_MAX = 64;

/** The results depend only on the code and the key, and the shrinker asks for the same ones many times. */
const results = new WeakMap<object, Map<string, Observation | string>>();

/** Returns a run's configuration without its faults, operations, choices and observers. */
export function undisturbed(config: SimulationConfig, seed: string, latency = LATENCY): SimulationConfig {
  const { protocol, nodes, script = [], clients, host = {} } = config;
  return {
    ...definedFields(config, ['options', 'nodeOptions', 'standby', 'zones', 'runtimeVersion']),
    host: definedFields(host, ['now', 'progress', 'keyOf']),
    protocol,
    nodes,
    seed,
    until: NEVER,
    keepsReplies: true,
    clients: { ...clients!, count: Math.max(clients!.count, CLIENTS) },
    // The script still declares its clients and the names of its kept results.
    script: script.map((operation) => ({ ...operation, at: NEVER })),
    network: { latency: { constant: latency } },
    clocks: { offsetMax: 0, driftPpmMax: 0 },
  };
}

/** Returns a runner that starts the programs afresh for each plan, and begins its requests at about `from`. */
export function freshRunner(config: SimulationConfig, from: Micros): SerialRunner {
  const kept = getOrInsert(results, nodeKindOf(config.protocol), () => new Map());
  const { nodes, options, nodeOptions, standby, runtimeVersion, clients } = config;
  const start = Math.ceil(from / seconds(1)) * seconds(1);
  const settings = [
    nodes,
    options ?? {},
    nodeOptions,
    standby,
    runtimeVersion,
    clients?.setup,
    clients?.start,
    clients?.timeout,
    start,
  ];
  return (plan, variant) => {
    const key = JSON.stringify([settings, toJson(plan as never), variant]);
    if (kept.size > KEPT_MAX) kept.delete(kept.keys().next().value!);
    return getOrInsert(kept, key, () =>
      // The longer latency reveals fields that hold a duration in milliseconds.
      SteeredRun.open(
        {
          ...undisturbed(config, `serial ${variant}`, LATENCY + ms(variant % 2)),
          saltPrefix: variant % 2 ? 'other ' : '',
        },
        (run) => {
          run.advanceTo(start + variant * ms(1_300));
          if (plan.restarted.length > 0) {
            run.inject({ do: 'crash', whom: plan.restarted, scope: 'process', at: run.now, for: 1 });
            run.advanceTo(run.now + start);
          }
          return runSerially(run, { ...plan, settle: plan.settle + seconds(variant % 2) });
        },
      ),
    );
  };
}

export function runSerially(run: SteeredRun, { steps, settle }: Omit<SerialPlan, 'restarted'>): Observation | string {
  const replies = steps.flatMap(({ pause, operation }) => {
    const at = run.now + pause;
    run.schedule({ ...operation, at });
    return run.awaitReplies(at);
  });
  run.advanceTo(run.now + settle);
  return run.failure ?? { replies, state: run.state.read() };
}
