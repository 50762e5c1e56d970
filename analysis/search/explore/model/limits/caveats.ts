// The ways in which a search can cover less than the engine can do. Each is reported only if it applies.

import { formatPlain } from '../../../../../engine/content/format-plain.js';
import { isWipe } from '../../../../../engine/faults/fault.js';
import { formatDuration } from '../../../../../engine/index.js';
import { allowedFaults, type Scenario } from '../../../../../harness/search-entry.js';
import { declarationsOf } from '../field-rules.js';
import type { ExploredModel } from '../model.js';
import type { Reached } from './reached.js';

/** Returns the reasons why a search without a violation proves nothing. */
export function obstaclesOf({ setup, nodes, parts }: ExploredModel, reached: Reached): string[] {
  const { unrepeatable } = parts.merges;
  return [
    nodes.runner.sharing.problem,
    unrepeatable &&
      `${unrepeatable} gave different results for the same input, so it uses randomness or state outside the nodes`,
    ...goalsIn(setup, reached.goals.neverRegained).map(
      (name) => `no step within the bounds reaches the goal "${name}" (try --bound timeouts=unlimited)`,
    ),
    ...(setup.pausedWorkload?.overlapping ?? []).map(
      (client) => `${client} has several open requests, and the search follows only the latest`,
    ),
    nodes.unstartable && `a bound or the constraint keeps ${nodes.unstartable} from starting`,
  ].filter((one) => one !== undefined);
}

/** Returns short phrases for everything that the search sampled or held fixed, apart from its bounds. */
export function caveatsOf(model: ExploredModel, scenario: Scenario, reached: Reached): string[] {
  const { setup, nodes, parts, reductions, workload } = model;
  const { constraint, options = {} } = setup.declared;
  const standby = setup.config.standby ?? [];
  return [
    setup.size.nodes > setup.nodes.count &&
      `the scenario's ${setup.size.nodes} nodes are reduced to ${setup.nodes.count}`,
    ...timeCaveats(model),
    ...Array.from(
      [...nodes.runner.choiceTree.sampled, ...workload.sessions.tree.sampled],
      ([label, values]) => `the random choice "${label}" takes only ${values}`,
    ),
    ...diskCaveats(model, scenario),
    setup.config.clocks?.resetOnRestart === true && nodes.runner.hasReadClock && 'a restart does not reset a clock',
    ...faultCaveats(scenario),
    ...clientCaveats(model),
    ...(['requests', 'options', 'nodeOptions'] as const).map(
      (key) => Boolean(scenario.swarm?.[key]) && `swarm.${key} is not used`,
    ),
    setup.usesConnections && setup.bounds.faults > 0 && 'a broken connection loses all unhandled messages at once',
    standby.length > 0 && `the standby nodes ${standby.join(', ')} are not started`,
    constraint?.says,
    setup.origin === null &&
      Object.keys(options).length > 0 &&
      `the options ${Object.keys(options).join(', ')} are replaced`,
    ...declarationsOf(setup.protocol)
      .filter(({ name, effect }) => effect !== 'unordered' && reductions.refuted.includes(name))
      .map(({ name }) => `the declaration "${name}" does not hold and is switched off`),
    parts.merges.isPartial && 'the merging of equivalent values is only partly verified',
    ...goalsIn(setup, reached.goals.cutOff & ~reached.goals.neverRegained).map(
      (name) => `the goal "${name}" is checked only in runs that no bound cuts off`,
    ),
  ].filter((one) => typeof one === 'string');
}

/** Returns the protocol's declarations in words. */
export function assumptionsOf({ setup: { declared, origin }, reductions }: ExploredModel): string[] {
  const { options = {}, sets = [], ignored = [], saturating = {}, untimed } = declared;
  const held = (field: string, paths: readonly string[]): string =>
    paths.filter((path) => !reductions.refuted.includes(`${field}: ${path}`)).join(', ');
  return [
    origin === null && Object.keys(options).length > 0 && `the options are ${formatPlain(options, Infinity)}`,
    held('sets', sets) && `order does not matter in ${held('sets', sets)}`,
    held('ignored', ignored) && `nothing depends on ${held('ignored', ignored)}`,
    ...Object.entries(saturating).map(
      ([path, limit]) => held('saturating', [path]) && `all values of ${path} from ${limit} behave alike`,
    ),
    untimed && `a failover needs no running clock, because ${untimed}`,
  ].flatMap((one) => one || []);
}

/** Returns the names of the goals in a mask. */
export function goalsIn({ declared }: ExploredModel['setup'], mask: number): string[] {
  return (declared.eventually ?? []).filter((_, i) => (mask & (1 << i)) !== 0).map(({ name }) => name);
}

/**
 * True if a handler has read a clock that stands still, and may be waiting for it. A search cannot tell a deadline from
 * a timestamp, so only the protocol can rule that out.
 */
export function needsClock({ setup: { tickUs, origin, declared }, nodes }: ExploredModel): boolean {
  return nodes.runner.hasReadClock && tickUs === null && origin === null && declared.untimed === undefined;
}

function timeCaveats({ setup, nodes: { runner }, world }: ExploredModel): string[] {
  const { tickUs, delayUsMax, origin, bounds } = setup;
  if (tickUs !== null) {
    const timeMax = bounds.ticks * tickUs;
    return [
      `all clocks advance together, in ticks of ${formatDuration(tickUs)}`,
      timeMax < Infinity && `clocks stop after ${formatDuration(timeMax)}, so a longer lease or timeout never expires`,
      delayUsMax !== null && `timers fire on time, and messages arrive within ${delayUsMax / tickUs} ticks`,
    ].flatMap((caveat) => caveat || []);
  }
  if (!runner.hasReadClock && !world.hasReadClock) return [];
  if (origin !== null) return ["a node's clock advances only when one of its timers fires"];
  return ['clocks stand still, so code that waits for a clock to advance never proceeds'];
}

function diskCaveats({ setup, nodes }: ExploredModel, scenario: Scenario): string[] {
  if (!setup.hasDisks || !nodes.runner.hasWritten) return [];
  if (!setup.losesWrites) return ['writes reach the disk within their step'];
  const { torn = 0, lyingSync = 0, reorder = 0 } = setup.config.disk ?? {};
  return [
    ...(allowedFaults(scenario).torn || torn + lyingSync > 0 ? ['writes are not torn, and syncs do not lie'] : []),
    ...(reorder > 0 ? ['writes are not reordered'] : []),
  ];
}

/** Names the scenario's faults that are neither a kind of fault in the model nor a delay. */
function faultCaveats(scenario: Scenario): (string | false)[] {
  const { faults = [], network } = scenario;
  const { families } = allowedFaults(scenario);
  const harmsDisk = faults.some((one) => (one.do === 'disk' ? one.how !== 'slow' : isWipe(one)));
  const rules = [
    network,
    ...(network?.links ?? []),
    ...faults.map((one) => (one.do === 'link' ? one.rule : undefined)),
  ];
  return [
    (harmsDisk || families.includes('disk')) && 'no disk is damaged, wiped or full',
    faults.some((one) => 'version' in one || 'options' in one) && 'no node is upgraded',
    rules.some((rule) => rule?.corruptionNoticed === false) && 'no message is corrupted',
  ];
}

function clientCaveats({ setup: { config, nodes }, workload }: ExploredModel): (string | false)[] {
  if (!workload.hasRequests) return [];
  const { length: keys } = workload.keys;
  const absent = (config.script ?? []).flatMap(({ target }) => target ?? []).filter((node) => nodes.index(node) < 0);
  return [
    workload.kinds.size > 0 &&
      (config.clients?.keys ?? 1) > keys &&
      `clients use ${keys === 1 ? 'one key' : `${keys} keys`}`,
    workload.sessions.hasSlept && "a session's sleeps can have any length",
    absent.length > 0 && `the script's requests for ${[...new Set(absent)].join(', ')} go to other nodes`,
  ];
}
