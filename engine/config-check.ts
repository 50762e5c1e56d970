import { type SimulationInput, sessionOf } from './config.js';
import type { ClientsConfig } from './clients/clients-config.js';
import { checkDistribution } from './random/distribution-check.js';
import type { Intervention } from './control/intervention.js';
import { UsageError } from '../base/errors.js';
import { kindOf, type FaultInput } from './faults/fault.js';
import type { Distribution } from './random/distribution.js';
import type { LinkRule } from './network/links.js';
import { checkBug } from './protocol/runtime.js';
import { formatDuration } from './time.js';
import { checkSettingTimes, checkTime, checkTimeFields } from './time-check.js';
import { hasWorkload } from './operations/has-workload.js';
import { EARLIER_KEY, withTargetKey } from './faults/earlier-key.js';

/** Words that have a special meaning in fault selectors, and so cannot be used as node names. */
const RESERVED = new Set(['all', 'clients', 'subject', 'peer']);

/**
 * Validates a configuration. Parts that need more context, such as selectors and protocol options, are checked where
 * they are used.
 * @throws UsageError with the invalid value and what was expected
 */
export function checkConfig(config: SimulationInput): void {
  const count = typeof config.nodes === 'number' ? config.nodes : config.nodes.length;
  if (!Number.isInteger(count) || count < 1) {
    throw new UsageError(
      'nodes',
      `nodes: expected an integer of at least 1 or a non-empty list of names, got ${String(config.nodes)}`,
    );
  }
  checkGroups(config);
  checkTime(config.until, 'until', 'until');
  checkSettingTimes(config);
  checkWindow(config);
  checkStopAt(config);
  checkWord(config.executionMode, 'executionMode', ['direct', 'recorded']);
  checkWord(config.choices?.missing, 'choices.missing', ['usual', 'default']);
  if (typeof config.seed !== 'string') {
    throw new UsageError('seed', `seed: expected a string, got ${String(config.seed)}`);
  }
  checkNodeNames(config);
  checkRule(config.network ?? {}, 'network');
  config.network?.links?.forEach((rule, i) => checkRule(rule, `network.links[${i}]`));
  checkProbability(config.disk?.torn, 'disk.torn');
  checkProbability(config.disk?.reorder, 'disk.reorder');
  checkProbability(config.disk?.lyingSync, 'disk.lyingSync');
  if (config.clients !== undefined) checkClients(config.clients);
  checkSession(config);
  config.script?.forEach(({ at }, i) => checkTime(at, 'script', `script operation ${i + 1}, "at"`));
  config.faults?.forEach(checkFault);
  config.interventions?.forEach(checkIntervention);
  if (config.live === true && config.observer !== undefined) {
    throw new UsageError(
      'live-observer',
      'a live run cannot have an observer, because the run can be rewound and the observer cannot',
      'read the trace instead',
    );
  }
  checkBug(config.protocol, config.bug);
}

function checkNodeNames(config: SimulationInput): void {
  if (typeof config.nodes !== 'number') config.nodes.forEach(checkName);
  checkNamed(config, config.standby ?? [], 'standby');
  checkNamed(config, Object.keys(config.nodeOptions ?? {}), 'nodeOptions');
  for (const [zone, members] of Object.entries(config.zones ?? {})) checkNamed(config, members, `zone ${zone}`);
}

function checkWord(value: unknown, field: string, words: readonly string[]): void {
  if (value === undefined || words.includes(value as string)) return;
  throw new UsageError('option', `${field}: expected ${words.join(' or ')}, got ${JSON.stringify(value)}`);
}

function checkGroups({ groupSize, survivable }: SimulationInput): void {
  if (groupSize === undefined) return;
  if (!(Number.isInteger(groupSize) && groupSize >= 1))
    throw new UsageError('groups', `groupSize: expected an integer ≥ 1, got ${groupSize}`);
  if (survivable === true)
    throw new UsageError(
      'groups',
      'survivable cannot be combined with groupSize, because it preserves a majority of all nodes, not of each group',
    );
}

function checkStopAt({ stopAt }: SimulationInput): void {
  if (stopAt === undefined) return;
  const names = [stopAt?.mark].flat();
  if (names.length > 0 && names.every((name) => typeof name === 'string')) return;
  throw new UsageError(
    'option',
    `stopAt: expected { mark: NAME } or a list of names there, got ${JSON.stringify(stopAt)}`,
  );
}

const WINDOWS_MAX = 10_000;

function checkWindow({ latencyWindow, until }: SimulationInput): void {
  if (latencyWindow === undefined) return;
  checkTime(latencyWindow, 'latency-window', 'latencyWindow');
  if (latencyWindow * WINDOWS_MAX >= until) return;
  const least = formatDuration(Math.ceil(until / WINDOWS_MAX));
  throw new UsageError(
    'latency-window',
    `latencyWindow: expected at least ${least} for a run of ${formatDuration(until)}, got ${formatDuration(latencyWindow)}`,
    `a run has at most ${WINDOWS_MAX} windows`,
  );
}

function checkName(name: string): void {
  // Names are restricted because they appear in the keys that identify random choices, and because c1, c2, … are
  // reserved for clients.
  if (!/^[A-Za-z][\w.-]*$/.test(name) || /^c\d+$/.test(name) || RESERVED.has(name)) {
    throw new UsageError(
      'node-name',
      `invalid node name ${JSON.stringify(name)}`,
      `start with a letter and continue with letters, digits, ".", "_" or "-"; these names are reserved: ${[...RESERVED].join(', ')}, c1, c2, …`,
    );
  }
}

function checkNamed({ nodes }: SimulationInput, names: readonly string[], where: string): void {
  for (const name of names) {
    const number = /^n([1-9]\d*)$/.exec(name)?.[1];
    const known = typeof nodes === 'number' ? number !== undefined && Number(number) <= nodes : nodes.includes(name);
    if (!known) throw new UsageError('unknown-node', `${where} refers to the unknown node ${JSON.stringify(name)}`);
  }
}

function checkRule(rule: LinkRule, where: string): void {
  checkProbability(rule.loss, `${where}.loss`);
  checkProbability(rule.duplicate, `${where}.duplicate`);
  checkProbability(rule.corrupt, `${where}.corrupt`);
  if (rule.latency !== undefined) checkDistribution(rule.latency);
  if (rule.bandwidth !== undefined && !(rule.bandwidth >= 0 && rule.bandwidth < Infinity)) {
    throw new UsageError(
      'bandwidth',
      `${where}.bandwidth: expected bytes per second (0 for unlimited), got ${rule.bandwidth}`,
    );
  }
}

function checkProbability(value: number | undefined, where: string): void {
  if (value === undefined || (value >= 0 && value <= 1)) return;
  throw new UsageError('probability', `${where}: expected a probability from 0 to 1, got ${value}`);
}

function checkSession(config: SimulationInput): void {
  const { clients } = config;
  if (clients?.session === undefined) return;
  if (typeof sessionOf(config) !== 'function')
    throw new UsageError('session', `clients.session: expected a generator function, got ${String(clients.session)}`);
  if (clients.operations.length > 0 || clients.rate !== undefined)
    throw new UsageError('session', 'clients.session cannot be combined with operations or rate');
}

function checkClients(clients: ClientsConfig): void {
  const { count, operations, rate, keys, skew } = clients;
  if (!(Number.isInteger(count) && count >= (hasWorkload(clients) ? 1 : 0))) {
    throw new UsageError('clients', `clients.count: expected an integer ≥ 1, got ${count}`);
  }
  if (rate !== undefined && !(rate > 0 && rate < Infinity)) {
    throw new UsageError('rate', `clients.rate: expected a positive number of operations per second, got ${rate}`);
  }
  if (keys !== undefined && !(Number.isInteger(keys) && keys >= 1)) {
    throw new UsageError('keys', `clients.keys: expected an integer ≥ 1, got ${keys}`);
  }
  if (skew !== undefined && !(skew >= 0 && skew <= 10)) {
    throw new UsageError('skew', `clients.skew: expected a number from 0 to 10, got ${skew}`);
  }
  const inOrder = operations.find(({ then, times, ifFailed, ifUnknown }) => then ?? times ?? ifFailed ?? ifUnknown);
  if (rate !== undefined && inOrder !== undefined) {
    throw new UsageError(
      'rate',
      `clients.rate cannot be used with the operation "${inOrder.request}": "then", "times", "ifFailed" and "ifUnknown" require closed-loop clients`,
      'use think instead of rate',
    );
  }
  const weights = operations.map(({ weight }) => weight ?? 1);
  if (operations.length > 0 && !(weights.every((weight) => weight >= 0) && weights.some((weight) => weight > 0))) {
    throw new UsageError(
      'weights',
      `operation weights: expected none below 0 and at least one above 0, got ${weights.join(', ')}`,
    );
  }
}

function checkFault(fault: FaultInput, i: number): void {
  const what = `fault ${i + 1} (${fault.do})`;
  for (const part of ['at', 'after', 'every', 'rolling'] as const) {
    const time = fault[part];
    if (time !== undefined) checkTime(time, 'fault-plan', `${what}, "${part}"`);
  }
  const { times, when } = fault;
  if (times !== undefined && !(Number.isInteger(times) && times >= 1)) {
    throw new UsageError('fault-plan', `${what}, "times": expected an integer ≥ 1, got ${times}`);
  }
  if ((times ?? 1) > 1 && when === undefined && fault.every === undefined) {
    throw new UsageError('fault-plan', `${what} is injected ${times} times, but "every" is missing`);
  }
  if (when !== undefined) checkTrigger(when, what);
  if (fault.rolling !== undefined && !('begin' in kindOf(fault))) {
    throw new UsageError('fault-plan', `${what}: "rolling" applies only to a fault that has a target`);
  }
  checkAction(fault, what);
}

function checkTrigger(when: NonNullable<FaultInput['when']>, what: string): void {
  checkTimeFields(when, `${what}, when`, { from: 'bound', until: 'bound' });
  if ((when.mark ?? when.sent ?? when.delivered ?? when.systemCall) === undefined) {
    const needed = 'one of mark, sent, delivered or systemCall';
    throw new UsageError('fault-plan', `${what} has an empty trigger: "when" needs ${needed}`);
  }
  if ((when.file ?? when.afterMark) !== undefined && when.systemCall === undefined) {
    throw new UsageError('fault-plan', `${what}: "file" and "afterMark" apply only to a systemCall`);
  }
  if (when.systemCall !== undefined && when.peer !== undefined) {
    throw new UsageError('fault-plan', `${what}: "peer" applies only to messages, and not to a systemCall`);
  }
}

/**
 * Validates the target, the duration and the own fields of a fault.
 * @param what the fault's name in error messages
 */
export function checkAction(action: { readonly do: string }, what: string): void {
  const kind = kindOf(action);
  const values: Readonly<Record<string, unknown>> = withTargetKey(action);
  if ('begin' in kind && values['target'] === undefined)
    throw new UsageError('fault-plan', `${what}: "target" is missing`, "select the nodes, as in target: 'n1'");
  if (values[EARLIER_KEY] !== undefined)
    throw new UsageError('fault-plan', `${what}: it has both "target" and "${EARLIER_KEY}"`, 'keep only "target"');
  if (values['for'] !== undefined) checkTime(values['for'], 'fault-plan', `${what}, "for"`);
  for (const key in kind.fields) {
    const { type, required } = kind.fields[key]!;
    const value = values[key];
    if (value === undefined) {
      if (required === true) throw new UsageError('fault-plan', `${what}: "${key}" is missing`);
    } else if (type === 'linkRule') checkRule(value as LinkRule, `${what}.${key}`);
    else if (type === 'duration') checkTime(value, 'fault-plan', `${what}, "${key}"`);
    else if (type === 'signedDuration') checkTime(value, 'fault-plan', `${what}, "${key}"`, 'signed');
    else if (type === 'distribution') checkDistribution(value as Distribution);
  }
}

function checkIntervention(
  { do: what, afterEvent, afterTime }: Pick<Intervention, 'do' | 'afterEvent' | 'afterTime'>,
  i: number,
): void {
  const name = `intervention ${i + 1} (${what})`;
  if ((afterEvent === undefined) === (afterTime === undefined))
    throw new UsageError('intervention', `${name} must have exactly one of afterEvent and afterTime`);
  if (afterTime !== undefined) checkTime(afterTime, 'intervention', `${name}, "afterTime"`);
  else if (!(Number.isSafeInteger(afterEvent) && afterEvent! >= 0))
    throw new UsageError('intervention', `${name}, "afterEvent": expected an integer ≥ 0, got ${afterEvent}`);
}
