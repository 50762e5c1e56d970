import { isDraftable } from 'immer';
import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { qualified } from '../../engine/protocol/system-layout.js';
import { produce } from './immutable.js';
import type { PartProtocols } from './parts.js';
import { isProgramField, withChangedFields } from './program-settings.js';
import { makeScenario, ScenarioError, type Scenario } from './scenario.js';
import type { ScenarioInput } from './schema.js';
import { nodesAfter } from './state/state-lines.js';
import { withTargetPath } from '../../engine/faults/earlier-key.js';
import { excerpt } from '../fields/problems.js';
import { isProtocol } from './is-protocol.js';
import { isProtocolSetting } from '../protocol-settings.js';
import { protocolsWith, protocolsWithPart } from './replace-protocol.js';

/**
 * Overrides for a scenario, as given to `--set`. Each key is a dotted path such as `network.loss` or `faults.0.at`.
 * Each value is parsed as a number, boolean, null or JSON if possible, and is otherwise a string. A list of one may be
 * written as its element.
 */
export type Settings = Readonly<Record<string, string>>;

/** The fields whose keys users often give to `--set` without a path. */
const MAPPINGS = ['network', 'clients', 'swarm', 'disk', 'clocks', 'check'];

/**
 * Returns a copy of a scenario with the settings applied. The original is not changed. `swarm.options` does not vary
 * an option that a setting names. The value of `protocol` is a protocol object, and that of `parts.PART.protocol` may be.
 *
 * @throws ScenarioError if the result is not a valid scenario.
 * @throws UsageError if a path goes through a scalar or beyond the end of a list.
 * @example
 * ```ts
 * import { scenarioNamed, withSettings, type Scenario } from 'splitbrain/scenarios';
 *
 * const scenario = scenarioNamed('raft/happy-path') as Scenario;
 * const larger = withSettings(scenario, { nodes: '7', 'network.loss': '0.1', 'options.preVote': 'true' });
 * larger.nodes; // => 7
 * ```
 */
export function withSettings(written: Scenario, given: Readonly<Record<string, string | AnyProtocol>>): Scenario {
  if (Object.keys(given).length === 0) return written;
  const { scenario, settings } = withGivenProtocols(written, given);
  const fixedOptions = [...(scenario.fixedOptions ?? []), ...Object.keys(settings).flatMap(optionAt)];
  try {
    return {
      ...appliedWithLists(scenario, settings),
      beforeSettings: written,
      ...(fixedOptions.length > 0 && { fixedOptions }),
    };
  } catch (error) {
    throw error instanceof UsageError ? withJsonHint(withPathHint(error, scenario, settings), settings) : error;
  }
}

/**
 * Puts the protocol objects among the settings into a scenario, and returns the settings that remain. The scenario is
 * not validated yet, because another setting may name an option that only the new protocol has.
 */
function withGivenProtocols(
  written: Scenario,
  given: Readonly<Record<string, string | AnyProtocol>>,
): { readonly scenario: Scenario; readonly settings: Settings } {
  let scenario = written;
  const settings: [string, string][] = [];
  for (const [path, value] of Object.entries(given)) {
    if (!isProtocolSetting(path) || (path !== 'protocol' && typeof value === 'string')) {
      settings.push([path, value as string]);
      continue;
    }
    if (!isProtocol(value))
      throw new UsageError(
        'bad-setting',
        `${path}: expected a protocol object, got ${excerpt(value)}`,
        'import the protocol and pass it to withSettings; only a command can load it by its path or name',
      );
    const part = path.split('.')[1];
    const protocols = part === undefined ? protocolsWith(scenario, value) : protocolsWithPart(scenario, part, value);
    scenario = { ...scenario, ...protocols, setProtocols: [...(scenario.setProtocols ?? []), value] };
    if (part !== undefined) settings.push([path, value.name]);
  }
  return { scenario, settings: Object.fromEntries(settings) };
}

/** Returns the option that a path sets, if any: `db/heartbeatMs` for `parts.db.options.heartbeatMs`. */
function optionAt(path: string): string[] {
  const [, part, option] = /^(?:parts\.([^.]+)\.)?options\.([^.]+)/.exec(path) ?? [];
  return option === undefined ? [] : [part === undefined ? option : qualified(part, option)];
}

/** Suggests the full path for a key that belongs to one of the scenario's mappings, as `loss` does to `network`. */
function withPathHint(error: UsageError, scenario: Scenario, settings: Settings): UsageError {
  const isValid = (path: string, text: string): boolean => {
    try {
      appliedWithLists(scenario, { [path]: text });
      return true;
    } catch {
      return false;
    }
  };
  for (const [key, text] of Object.entries(settings)) {
    if (key.includes('.') || isValid(key, text)) continue;
    const parents = Object.hasOwn(scenario.protocol.options as Container, key) ? ['options'] : MAPPINGS;
    const parent = parents.find((name) => isValid(`${name}.${key}`, text));
    if (parent !== undefined) return Object.assign(error, { hint: `did you mean --set ${parent}.${key}=${text}?` });
  }
  return error;
}

/** A value such as `[a, b]` is a valid string, so it counts as a mistake only once its field has been rejected. */
function withJsonHint(error: UsageError, settings: Settings): UsageError {
  const [path] =
    Object.entries(settings).find(
      ([key, text]) => /^[[{]/.test(text) && scalar(text) === text && error.message.includes(key),
    ) ?? [];
  if (path === undefined) return error;
  const hint = `${path} was read as a string; write a list or a mapping in JSON, as in '["a", "b"]' or '{"at": "1s"}'`;
  return Object.assign(error, { hint });
}

/** Reads a value as a list of one if its field rejects it, as `swarm.families` rejects `partition`. */
function appliedWithLists(scenario: Scenario, settings: Settings): Scenario {
  try {
    return applied(scenario, settings);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    for (const { path, needsList } of error.problems) {
      const key = path.join('.');
      const text = Object.hasOwn(settings, key) ? settings[key] : undefined;
      // `nodes=three` is a mistake, and not the name of the only node.
      if (text === undefined || text.startsWith('[') || (path.at(-1) === 'nodes' && needsList !== true)) continue;
      try {
        return appliedWithLists(scenario, { ...settings, [key]: JSON.stringify([scalar(text)]) });
      } catch (errorOfList) {
        if (needsList === true) throw errorOfList;
      }
    }
    throw error;
  }
}

function applied(scenario: Scenario, settings: Settings): Scenario {
  // The fields of programs, such as `crashScope`, are not in the input but in the protocol that was made from them.
  const remade = new Map<string | undefined, AnyProtocol>();
  const input = produce(scenario.input as Container, (draft) => {
    for (const [path, text] of Object.entries(settings)) {
      const [, part, field = ''] = /^(?:parts\.([^.]+)\.)?(.*)$/s.exec(path)!;
      const protocol = remade.get(part) ?? protocolOf(scenario, part);
      const value = isStringVariable(protocol, field) && typeof scalar(text) !== 'string' ? text : scalar(text);
      if (!isProgramField(protocol, field.split('.')[0]!)) setPath(draft, path, value);
      else
        remade.set(
          part,
          withChangedFields(protocol, `${path} to ${text}`, (fields) => setPath(fields, field, value)),
        );
    }
    const names =
      'state' in settings && !('nodes' in settings) ? nodesAfter(scenario.input, draft['state']) : undefined;
    if (names !== undefined) draft['nodes'] = names;
  });
  const { protocol, partProtocols: original } = scenario;
  const partProtocols: PartProtocols = (name, part) =>
    remade.get(part)?.name === name ? remade.get(part)! : original!(name, part);
  const changes = original === undefined ? { protocol: remade.get(undefined) ?? protocol } : { partProtocols };
  return makeScenario(input as ScenarioInput, { ...scenario, ...changes });
}

type Container = Record<string, unknown>;

function protocolOf({ protocol, partProtocols, input }: Scenario, part: string | undefined): AnyProtocol | undefined {
  if (part === undefined) return protocol;
  const name = input.parts?.[part]?.protocol;
  return typeof name === 'string' ? partProtocols?.(name, part) : undefined;
}

/** True if the path names an environment variable of programs whose default is a string, or that has no default. */
function isStringVariable(protocol: AnyProtocol | undefined, path: string): boolean {
  const name = /^(?:env|options|nodeOptions\.[^.]+)\.([^.]+)$/.exec(path)?.[1];
  if (name === undefined || protocol === undefined || !nodeKindOf(protocol).hasEnvironment) return false;
  return typeof ((protocol.options as Container)[name] ?? '') === 'string';
}

/** Assigns a value to a dotted path, creating any mappings that are missing on the way. */
export function setPath(input: Container, path: string, value: unknown): void {
  const keys = withTargetPath(path).split('.');
  let container = input;
  for (const [depth, key] of keys.entries()) {
    const problem = keyProblem(container, key);
    if (problem !== undefined) {
      throw new UsageError(
        'bad-setting',
        `cannot set ${JSON.stringify(path)}: ${problem}`,
        'e.g. --set network.loss=0.1',
      );
    }
    const slot = Array.isArray(container) ? String(Number(key)) : key;
    if (depth === keys.length - 1) container[slot] = value;
    else {
      if (!Object.hasOwn(container, slot) || container[slot] === undefined) container[slot] = {};
      // immer does not create drafts of class instances, so copy the instance to avoid modifying the caller's object.
      else if (typeof container[slot] === 'object' && container[slot] !== null && !isDraftable(container[slot]))
        container[slot] = { ...container[slot] };
      container = container[slot] as Container;
    }
  }
}

function keyProblem(container: unknown, key: string): string | undefined {
  if (key === '' || key === '__proto__') return `${JSON.stringify(key)} is not a valid key`;
  if (typeof container !== 'object' || container === null) return `the parent of "${key}" is not a mapping or a list`;
  if (Array.isArray(container) && !Object.hasOwn(container, Number(key)))
    return `expected a list index below ${container.length}, got "${key}"`;
  return undefined;
}

/** Parses a number, a boolean, null, or a JSON array, object or string. Anything else is returned unchanged. */
export function scalar(text: string): unknown {
  if (text === 'true') return true;
  if (text === 'false') return false;
  if (text === 'null') return null;
  if (/^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(text)) return Number(text);
  if (/^[[{"]/.test(text)) {
    try {
      return JSON.parse(text) as unknown;
    } catch {
      return text;
    }
  }
  return text;
}
