import { definedFields, getOrInsert } from '../../../../base/maps.js';
import { toJson } from '../../../../engine/content/plain.js';
import type { DataCheckpoint, Reply } from '../../../../engine/clients/clients.js';
import type { Observation } from '../../../../engine/control/aftermath.js';
import { SteeredRun } from '../../../../engine/control/steered-run.js';
import type { Micros, ScriptedOperation, SimulationConfig } from '../../../../engine/index.js';
import { ms, seconds } from '../../../../engine/time.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';

interface SerialStep {
  /** The time before the step. */
  readonly pause: Micros;
  /** Without an operation, the step reads the stored data into a checkpoint. */
  readonly operation?: Omit<ScriptedOperation, 'at'>;
  /** Set if the SQL sequences skip some numbers before the step. */
  readonly skipsSequences?: true;
}

/** Requests to run one at a time. */
export interface SerialPlan {
  readonly steps: readonly SerialStep[];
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

/**
 * Runs the first plan from a fresh start. The others follow in that start, each after the stored data has been restored,
 * so they may be affected by the memory of the programs.
 */
export type FreshRunner = (plans: readonly SerialPlan[], variant: number) => readonly (Observation | string)[];

/** The network's latency in experiments. It is short, so that a new connection does not keep two requests apart. */
export const LATENCY: Micros = 20;
/** The usual pause between requests that are not meant to overlap. */
export const GAP: Micros = ms(300);
const CLIENTS = 3;
/**
 * The variant with the seed of the checked run. Its set-up leaves the same data, so a random value on which two other
 * runs agree by chance, such as a user's colour, is not taken for a difference.
 */
export const OWN_VARIANT = 2;
/** Variant 1 differs from the others in these ways, which reveal fields with a duration, a time or a salted hash. */
const SHIFT = { latency: ms(1), start: ms(1_300), settle: seconds(1), saltPrefix: 'other ' };
const NO_SHIFT = { latency: 0, start: 0, settle: 0, saltPrefix: '' };
const NEVER: Micros = seconds(1_000_000);
const KEPT_MAX = 64;

/** The results depend only on the code and the key, and the shrinker asks for the same ones many times. */
const results = new WeakMap<object, Map<string, ReturnType<FreshRunner>>>();

/** Returns a run's configuration without its faults, operations, choices and observers. */
export function undisturbed(config: SimulationConfig, seed: string, latency = LATENCY): SimulationConfig {
  const { protocol, nodes, script = [], clients, host = {} } = config;
  return {
    ...definedFields(config, ['options', 'nodeOptions', 'standby', 'zones']),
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

/** Returns a runner that begins its requests at about `from`. */
export function freshRunner(given: SimulationConfig, from: Micros): FreshRunner {
  // The serial runs for real processes are simulated.
  const { simulated } = nodeKindOf(given.protocol);
  const config = { ...given, protocol: { ...given.protocol, ...(simulated && { nodeKind: simulated }) } };
  const kept = getOrInsert(results, nodeKindOf(config.protocol), () => new Map());
  const { nodes, options, nodeOptions, standby, clients } = config;
  const start = Math.ceil(from / seconds(1)) * seconds(1);
  const settings = [
    nodes,
    options ?? {},
    nodeOptions,
    standby,
    clients?.setup,
    clients?.start,
    clients?.timeout,
    start,
  ];
  return (plans, variant) => {
    const keyOf = (some: readonly SerialPlan[]): string =>
      JSON.stringify([settings, toJson(some as never), seedOf(config, variant)]);
    while (kept.size > KEPT_MAX) kept.delete(kept.keys().next().value!);
    const seen = getOrInsert(kept, keyOf(plans), () => startAfresh(config, start, plans, variant));
    // The first plan has had a fresh start, so its result also answers a later call with only that plan.
    kept.set(keyOf(plans.slice(0, 1)), seen.slice(0, 1));
    return seen;
  };
}

/** Gives each plan a start of its own. */
export function alone(run: FreshRunner): SerialRunner {
  return (plan, variant) => run([plan], variant)[0]!;
}

function seedOf({ seed }: SimulationConfig, variant: number): string {
  return variant === OWN_VARIANT ? seed : `serial ${variant}`;
}

function startAfresh(
  config: SimulationConfig,
  start: Micros,
  plans: readonly SerialPlan[],
  variant: number,
): (Observation | string)[] {
  const shift = variant % 2 === 1 ? SHIFT : NO_SHIFT;
  const varied = undisturbed(config, seedOf(config, variant), LATENCY + shift.latency);
  return SteeredRun.open({ ...varied, saltPrefix: shift.saltPrefix }, (run) => {
    run.advanceTo(start + shift.start);
    const restore = plans.length > 1 && run.failure === null ? run.state.save() : () => false;
    return plans.map((plan, i) => {
      if (i > 0 && (run.failure !== null || !restore())) return 'the stored data could not be restored';
      if (plan.restarted.length > 0) {
        run.inject({ do: 'crash', target: plan.restarted, scope: 'process', at: run.now, for: 1 });
        run.advanceTo(run.now + start);
      }
      return runSerially(run, { ...plan, settle: plan.settle + shift.settle });
    });
  });
}

/** Plans requests with the usual pause before each. */
export function spaced(steps: readonly Omit<ScriptedOperation, 'at'>[]): Omit<SerialPlan, 'restarted'> {
  return { steps: steps.map((operation) => ({ operation, pause: GAP })), settle: GAP };
}

/** Sends each request after the reply to the one before. Returns the reason if the run fails. */
export function runSerially(run: SteeredRun, { steps, settle }: Omit<SerialPlan, 'restarted'>): Observation | string {
  const replies: Reply[] = [];
  const checkpoints: DataCheckpoint[] = [];
  for (const { pause, operation, skipsSequences } of steps) {
    const at = run.now + pause;
    if (skipsSequences && run.failure === null) run.state.skipSequences();
    if (operation !== undefined) run.schedule({ ...operation, at });
    replies.push(...run.awaitReplies(at));
    if (operation === undefined && run.failure === null)
      checkpoints.push({ at, replies: replies.length, state: run.state.read() });
  }
  run.advanceTo(run.now + settle);
  return run.failure ?? { replies, state: run.state.read(), checkpoints };
}
