import type { HandAction, Intervention, OperationSpec } from '../../engine/index.js';
import { definedFields } from '../../base/maps.js';
import { keyOf } from '../../engine/operations/operation-value.js';
import { filledIn, mentions } from '../../engine/operations/template.js';
import { usualArguments } from '../../engine/clients/workload.js';
import { STATUS } from '../../engine/nodes/nodes.js';
import { kindsOf } from '../../engine/protocol/request-kinds.js';
import type { RunOptions } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import type { RunPlan } from '../schema/schema.js';
import { readScript } from './read-script.js';
import { executeStep } from './execute-step.js';
import { StillRun } from './scripted-run.js';

/** The run of a script, as the start of a search. */
export interface ScriptPrefix {
  readonly seed: string;
  /** The plan ends just after the last action. */
  readonly plan: RunPlan;
  readonly interventions: readonly Intervention[];
  /** The requests that a search may add. */
  readonly operations: readonly OperationSpec[];
  /** The actions that end the crashes, pauses and partitions that the script has left behind. */
  readonly repairs: readonly HandAction[];
}

/** These requests have default arguments, with a new value for each write. */
const USUAL_REQUESTS = ['read', 'write'];

/** Takes the actions of a scenario's script up to `judge`, without comparing their output. */
export function prefixOf(scenario: Scenario, options: Pick<RunOptions, 'bug' | 'host'>): ScriptPrefix {
  const { text, protocolNamed } = scenario.prefix!;
  const { seed, steps, twins } = readScript(text, scenario.file!, protocolNamed);
  const run = new StillRun(scenario, { ...options, seed, twins });
  for (const step of steps) {
    if (run.simulation.ending !== null || step.text.split(/\s+/, 2).includes('judge')) break;
    executeStep(step, run, scenario.file!);
  }
  // A search treats every message in flight as part of the network, so it would lose and reorder the held ones.
  for (const node of run.holding) run.release(node);
  const { scenario: planned, interventions } = run.recorded();
  const operations = onKeysOf(
    interventions,
    scenario.clients?.operations ?? requestsIn(interventions, scenario),
    scenario,
  );
  return { seed, plan: planned.plan!, interventions, operations, repairs: repairsOf(run) };
}

function requestsIn(interventions: readonly Intervention[], { protocol }: Scenario): OperationSpec[] {
  const asked = interventions.filter((one) => one.do === 'request');
  const usual = USUAL_REQUESTS.flatMap((request) => (Object.hasOwn(protocol.onRequest, request) ? { request } : []));
  const others = asked.flatMap(({ request, args }) =>
    USUAL_REQUESTS.includes(request) ? [] : { request, ...definedFields({ args }) },
  );
  return [...usual, ...new Map(others.map((one) => [JSON.stringify(one), one])).values()];
}

/** A search uses one key by default, so it would never look at the data that the script has put at risk. */
function onKeysOf(
  interventions: readonly Intervention[],
  operations: readonly OperationSpec[],
  { protocol }: Scenario,
): OperationSpec[] {
  const keys = [...new Set(interventions.flatMap((one) => (one.do === 'request' ? (keyOf(one.args) ?? []) : [])))];
  return operations.flatMap((one) => {
    const args = one.args ?? usualArguments(one.request, kindsOf(protocol, one.request));
    if (keys.length === 0 || !mentions(args, '$key')) return one;
    return keys.map((key) => ({ ...one, args: filledIn(args, (name) => (name === '$key' ? key : name)) }));
  });
}

function repairsOf({ simulation: { system } }: StillRun): HandAction[] {
  const { nodes, kernel } = system;
  const ofNodes = nodes.ids.flatMap((target, node): HandAction[] => {
    if (nodes.status[node] === STATUS.down) return [{ do: 'start', target }];
    return nodes.isPaused(node) ? [{ do: 'resume', target }] : [];
  });
  return kernel.network.links.partitions.length > 0 ? [...ofNodes, { do: 'heal' }] : ofNodes;
}
