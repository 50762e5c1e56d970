import { keyName, usualArguments } from '../../../engine/clients/workload.js';
import { ms, type HostServices, type Micros, type Plain, type ScriptedOperation } from '../../../engine/index.js';
import { isPlainRecord } from '../../../engine/operations/operation-value.js';
import { ONE_OF, variablesOf } from '../../../engine/operations/template.js';
import { kindsOf } from '../../../engine/protocol/request-kinds.js';
import { PURPOSE, SeededDraws, type RunPlan, type Scenario } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { executeRepro } from '../../diagnosis/repro/run-repro.js';
import { timesIn } from './plan-times.js';
import { retimedVariation, withInsertion, type Freedom } from './variation.js';

/** The arguments of a request that the workload chooses. A changed request is one that it could have sent too. */
interface RequestForm {
  /** The possible values of each argument that is `$key` or has `$oneOf`. */
  readonly choices: Readonly<Record<string, readonly Plain[]>>;
  /** The arguments that are `$unique`. */
  readonly uniques: readonly string[];
}

/** The facts that the variations with changed requests need. They are data, so a worker can send them. */
export interface ChangeableRequests {
  /** The saved plan, in which each request has the time at which it was really sent. */
  readonly plan: RunPlan;
  readonly forms: Readonly<Record<string, RequestForm>>;
}

type Change = (plan: RunPlan, context: ChangeContext) => RunPlan;

interface ChangeContext extends Pick<ChangeableRequests, 'forms'> {
  readonly freedom: Freedom;
  readonly pick: <T>(label: string, values: readonly T[]) => T;
}

/** An added request gets this much time of its own, so that the saved requests after it keep their races. */
const GAP: Micros = ms(300);
const UNIQUE_BASE = 1_000_000;
const CHANGES: readonly Change[] = [withRepeated, withReordered, withOtherArgument, withStandIn, withStandIn];

/** Returns null unless the workload consists of independent requests, and gives some of their arguments a choice. */
export function changeableRequests(scenario: Scenario, repro: Repro, host: HostServices): ChangeableRequests | null {
  const { plan } = repro;
  const { input, standby, zones, nodeOptions, membership, parts } = scenario;
  if (plan?.script === undefined || (standby ?? zones ?? nodeOptions ?? membership ?? parts) !== undefined) return null;
  const forms = formsOf(scenario);
  if (forms === null || plan.script.some(({ request }) => !Object.hasOwn(forms, request))) return null;
  if (plan.script.every(({ request }) => Object.keys(forms[request]!.choices).length === 0)) return null;
  const { operations } = executeRepro(scenario, repro, { host, ...PURPOSE.observation }).result;
  const sent = Map.groupBy(operations, ({ client }) => client);
  const script = plan.script.map((saved) => ({ ...saved, at: sent.get(saved.client)?.shift()?.at ?? saved.at }));
  // Other arguments may lead to a node that the saved requests do not need.
  const nodes = Array.isArray(input.nodes) ? { nodes: input.nodes } : {};
  return { plan: { ...plan, ...nodes, script: script.sort((a, b) => a.at - b.at) }, forms };
}

function formsOf({ clients, protocol }: Scenario): Record<string, RequestForm> | null {
  const { operations = [], keys = 1 } = clients ?? {};
  const forms: Record<string, RequestForm> = {};
  for (const operation of operations) {
    const { request, then, keep, times, by, args = usualArguments(request, kindsOf(protocol, request)) } = operation;
    if ((then ?? keep ?? times ?? by) !== undefined || Object.hasOwn(forms, request) || !isPlainRecord(args))
      return null;
    const choices: Record<string, readonly Plain[]> = {};
    const uniques: string[] = [];
    for (const [name, template] of Object.entries(args)) {
      const listed = isPlainRecord(template) ? template[ONE_OF] : undefined;
      if (template === '$unique') uniques.push(name);
      else if (template === '$key') choices[name] = Array.from({ length: Math.min(keys, 3) }, (_, i) => keyName(i));
      else if (Array.isArray(listed) && variablesOf(listed).length === 0) choices[name] = listed;
      else if (variablesOf(template).length > 0) return null;
    }
    forms[request] = {
      choices: Object.fromEntries(Object.entries(choices).filter(([, { length }]) => length > 1)),
      uniques,
    };
  }
  return forms;
}

/** @param number counts on from the repro's other variations, and determines all the changes */
export function withChangedRequests(
  repro: Repro,
  { plan, forms }: ChangeableRequests,
  freedom: Freedom,
  number: number,
): Repro {
  const draws = new SeededDraws(`requests-${number}`);
  let changed = plan;
  for (let left = draws.pick('changes', [1, 1, 2]); left > 0; left--) {
    const pick: ChangeContext['pick'] = (label, values) => draws.pick(`${label} ${left}`, values);
    changed = pick('change', CHANGES)(changed, { forms, freedom, pick });
  }
  changed = { ...changed, until: plan.until + Math.max(...timesIn(changed)) - Math.max(...timesIn(plan)) };
  // Other random choices alone keep more of the saved races than other times do.
  const times = draws.chance('same times', 0.7) ? 'fixed' : freedom.times;
  return retimedVariation({ ...repro, plan: changed }, { ...freedom, times }, number);
}

function withRepeated(plan: RunPlan, context: ChangeContext): RunPlan {
  const repeated = context.pick('repeated', plan.script!);
  return withRequestBefore(plan, context.pick('place', plan.script!).at, repeated, context);
}

function withReordered(plan: RunPlan, { pick }: ChangeContext): RunPlan {
  const first = pick('first', plan.script!);
  const second = pick('second', plan.script!);
  const times = new Map([
    [first, second.at],
    [second, first.at],
  ]);
  const script = plan.script!.map((operation) => ({ ...operation, at: times.get(operation) ?? operation.at }));
  return { ...plan, script: script.sort((a, b) => a.at - b.at) };
}

function withOtherArgument(plan: RunPlan, context: ChangeContext): RunPlan {
  const { operation, name, values } = pickChoice(plan, context);
  return withArgument(plan, operation, name, context.pick('value', values));
}

/**
 * Lets an unused value stand in for an argument, and adds a request that mentions both. For example, `move c to a`
 * becomes `make b in a` and `move c to b`. An edit that looks only one step further then fails again.
 */
function withStandIn(plan: RunPlan, context: ChangeContext): RunPlan {
  const { forms, pick } = context;
  const { operation, name, values } = pickChoice(plan, context);
  const used = new Set(plan.script!.flatMap((saved) => Object.values(argsOf(saved))));
  const unused = values.filter((value) => !used.has(value));
  if (unused.length === 0) return withOtherArgument(plan, context);
  const standIn = pick('stand-in', unused);
  const replaced = argsOf(operation)[name];
  const pair = pick('direction', [
    [standIn, replaced],
    [replaced, standIn],
  ]);
  const model = pick('linking request', plan.script!);
  const linking = Object.entries(forms[model.request]!.choices)
    .map(([argument], i) => [argument, pair[i]] as const)
    .filter(([argument, value]) => forms[model.request]!.choices[argument]!.includes(value));
  const link = { ...model, args: { ...argsOf(model), ...Object.fromEntries(linking) } };
  const changed = withArgument(plan, operation, name, standIn);
  const earlier = plan.script!.filter(({ at }) => at <= operation.at);
  // A request that only prepares a race may now take longer, so it gets time to finish.
  const pause = { at: operation.at + 1, length: pick('pause', [0, GAP]) };
  return withRequestBefore(withInsertion(changed, pause, context.freedom), pick('place', earlier).at, link, context);
}

interface Choice {
  readonly operation: ScriptedOperation;
  readonly name: string;
  readonly values: readonly Plain[];
}

function pickChoice({ script = [] }: RunPlan, { forms, pick }: ChangeContext): Choice {
  const choices = script.flatMap((operation) =>
    Object.entries(forms[operation.request]!.choices).map(([name, values]) => ({ operation, name, values })),
  );
  return pick('argument', choices);
}

function withArgument(plan: RunPlan, changed: ScriptedOperation, name: string, value: Plain): RunPlan {
  const args = { ...argsOf(changed), [name]: value };
  return { ...plan, script: plan.script!.map((saved) => (saved === changed ? { ...saved, args } : saved)) };
}

function withRequestBefore(plan: RunPlan, at: Micros, added: ScriptedOperation, context: ChangeContext): RunPlan {
  const { uniques } = context.forms[added.request]!;
  const first = UNIQUE_BASE + uniques.length * plan.script!.length;
  const args = { ...argsOf(added), ...Object.fromEntries(uniques.map((name, i) => [name, first + i])) };
  return withInsertion(plan, { at, length: GAP, script: [{ ...added, args, at: at + GAP / 2 }] }, context.freedom);
}

function argsOf({ args }: ScriptedOperation): Readonly<Record<string, Plain>> {
  return isPlainRecord(args) ? args : {};
}
