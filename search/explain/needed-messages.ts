import { toJson, type AnyProtocol, type Node, type NodeId, type Plain, type Shape } from '../../engine/index.js';
import { runScenario, type RunOptions, type Scenario, type ScenarioRun } from '../../scenarios/index.js';
import { clientsOf } from '../../scenarios/run/run.js';
import type { Repro } from '../repro/repro.js';
import { optionsOf } from '../repro/run-repro.js';
import { withoutNeedless } from '../shrink/ddmin.js';
import { inWords } from './words.js';

/** So many runs may it take to find the messages that matter; long runs have some more than they need. */
const RUNS_MAX = 300;

/**
 * Finds a smallest set of messages between nodes that leads to the failure: if nodes ignore all others, the run breaks the same property
 * at the same moment, in the same words; if they ignore one more, it does not.
 *
 * @param scenario with the repro's plan
 * @param failed the run of the repro, with its trace
 * @returns the events at which these messages arrive; null where that cannot be told
 */
export async function neededMessages(
  scenario: Scenario,
  repro: Repro,
  failed: ScenarioRun,
  options: Pick<RunOptions, 'host'> = {},
): Promise<ReadonlySet<number> | null> {
  const arrivals = arrivalsOf(failed);
  // What breaks later, or not at all, is of no interest; a history is judged at its end.
  const [violation] = failed.violations;
  const ended = violation?.event === undefined ? scenario : { ...scenario, until: violation.time! + 1 };
  let runs = 0;
  const failsToo = (heeded: readonly string[]): boolean => {
    if (runs++ >= RUNS_MAX) return false;
    const all = new Set(heeded);
    return breaksTheSame(failed, runHeeding(ended, repro, (message) => all.has(message), options).run);
  };
  const { arrived } = runHeeding(ended, repro, () => true, options);
  if (arrived.length !== arrivals.length || !failsToo(arrived)) return null;
  // Of two that would do, the first one did it: the last ones are left out first.
  const latestFirst = arrived.toReversed();
  const heeded = new Set(await withoutNeedless(latestFirst, (lists) => Promise.resolve(lists.findIndex(failsToo))));
  return new Set(arrivals.filter((_, i) => heeded.has(arrived[i]!)));
}

/** With more than this, chance made them decisive, by another course of events. */
const DECISIVE_MAX = 8;
const SINGLE_MAX = 100;

/**
 * Where something never happens: the messages without any one of which it would have happened. Those that came again and again are left out,
 * as another one would have done.
 *
 * @returns the events at which they arrive
 */
export function decisiveMessages(
  scenario: Scenario,
  repro: Repro,
  failed: ScenarioRun,
  options: Pick<RunOptions, 'host'> = {},
): ReadonlySet<number> {
  const arrivals = arrivalsOf(failed);
  const { arrived } = runHeeding(scenario, repro, () => true, options);
  const trace = failed.result.trace!;
  const says = arrivals.map((id) => {
    const { node, peer, name, cause } = trace.event(id);
    return `${peer}>${node} ${inWords(name!, trace.event(cause).body)}`;
  });
  const single = arrivals.filter(
    (id, i) => says.indexOf(says[i]!) === says.lastIndexOf(says[i]!) && trace.event(id).node !== trace.event(id).peer,
  );
  if (arrived.length !== arrivals.length || single.length > SINGLE_MAX) return new Set();
  const decisive = single.filter((id) => {
    const name = arrived[arrivals.indexOf(id)];
    return runHeeding(scenario, repro, (message) => message !== name, options).run.verdict !== 'violation';
  });
  return new Set(decisive.length > DECISIVE_MAX ? [] : decisive);
}

type Handler = (node: Node<Shape>, message: Plain, from: NodeId) => void;

/** Where messages between nodes arrived. */
export function arrivalsOf({ scenario, added, result }: ScenarioRun): number[] {
  const clients = new Set<string | null | undefined>(clientsOf(scenario, added));
  const arrivals: number[] = [];
  for (const { id, node, peer } of result.trace!.events(['deliver']))
    if (!clients.has(node) && !clients.has(peer)) arrivals.push(id);
  return arrivals;
}

function breaksTheSame({ violations: [before] }: ScenarioRun, { violations: [now] }: ScenarioRun): boolean {
  return now?.property === before?.property && now?.message === before?.message && now?.time === before?.time;
}

/**
 * Runs a repro with nodes that ignore messages. A message is known by its link and content, and by its number among equal ones there: so it is
 * found again in a run in which others were ignored.
 *
 * @param heeds by the name of a message
 */
function runHeeding(
  scenario: Scenario,
  repro: Repro,
  heeds: (message: string) => boolean,
  options: Pick<RunOptions, 'host'>,
): { readonly run: ScenarioRun; readonly arrived: readonly string[] } {
  const counts = new Map<string, number>();
  const arrived: string[] = [];
  const isHeeded = (from: string, to: string, message: Plain): boolean => {
    const what = `${from}>${to} ${JSON.stringify(toJson(message))}`;
    const count = (counts.get(what) ?? 0) + 1;
    counts.set(what, count);
    arrived.push(`${what}#${count}`);
    return heeds(arrived.at(-1)!);
  };
  const selective = (protocol: AnyProtocol): AnyProtocol => {
    const handlers = Object.entries<Handler>(protocol.onMessage).map(([type, handler]) => {
      const heeding: Handler = (node, message, from) => {
        if (isHeeded(from, node.id, message)) handler(node, message, from);
      };
      return [type, heeding] as const;
    });
    return { ...protocol, onMessage: Object.fromEntries(handlers) };
  };
  const protocol = selective(scenario.protocol);
  const versions = Object.fromEntries(Object.entries(scenario.versions).map(([name, one]) => [name, selective(one)]));
  return {
    run: runScenario({ ...scenario, protocol, versions }, { ...options, ...optionsOf(repro) }),
    arrived,
  };
}
