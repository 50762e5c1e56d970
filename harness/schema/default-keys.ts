import { showValue } from '../../checkers/values.js';
import { isPlainRecord, keyOf } from '../../engine/operations/operation-value.js';
import { requestsOf } from '../../engine/operations/requests-of.js';
import { keyName, usualArguments } from '../../engine/clients/workload.js';
import type { AnyProtocol, Plain } from '../../engine/index.js';
import { kindsOf } from '../../engine/protocol/request-kinds.js';
import { historyCheckOf } from '../history/history-checks.js';
import { entryProtocol } from './parts.js';
import type { Path, Problem } from '../fields/problems.js';
import { argumentProblems, requestPath, type Asked } from './request-arguments.js';
import type { ScenarioData } from './schema.js';

/** A request of the workload or the script. */
interface Sent {
  readonly asked: Asked;
  readonly path: Path;
  /** The protocol that serves it. */
  readonly protocol: AnyProtocol;
  /** Its own arguments, or else the default ones. */
  readonly args: Plain;
}

/**
 * Gives the requests without `args` the key that the other requests use. A check treats each key as a separate object.
 * For example, `read` has the key `$key` by default, so it would never be compared with a `write` that has only a value.
 * A request that already shares a key with one of another kind keeps its default.
 */
export function withAgreeingKeys(
  data: ScenarioData,
  protocol: AnyProtocol,
): { data: ScenarioData; problems: Problem[] } {
  const ofParts = Object.values(data.parts ?? {}).flatMap((part) => historyCheckOf(part) ?? []);
  const check = historyCheckOf(data) ?? ofParts[0];
  const all = sentRequests(data, protocol).filter(({ asked }) => check?.leaveOut.includes(asked.request) === false);
  const isIsolated = (request: string): boolean => {
    const own = all.filter(({ asked }) => asked.request === request);
    if (own.some(({ asked }) => asked.args !== undefined)) return false;
    const others = keysOf(all.filter(({ asked }) => asked.request !== request));
    return others.length > 0 && !keysOf(own).some((key) => mayBeAmong(key, others, data.clients?.keys ?? 1));
  };
  const names = new Set(all.map(({ asked }) => asked.request));
  const isolated = [...names].filter((request) => check!.needsSharedKey(request) && isIsolated(request));
  if (isolated.length === 0) return { data, problems: [] };
  const strays = all.filter(({ asked }) => isolated.includes(asked.request));
  const keys = keysOf(all.filter(({ asked }) => !isolated.includes(asked.request)));
  const key = keys.length === 0 || keys.includes('$key') ? '$key' : keys[0];
  const agreed = new Map(strays.map(({ asked, args }) => [asked, withKey(args, key)]));
  const isPossible = ({ asked, protocol: server }: Sent): boolean =>
    (keys.length <= 1 || key === '$key') &&
    argumentProblems({ ...asked, args: agreed.get(asked) }, [], server).length === 0;
  const problems = strays.filter((one) => !isPossible(one)).map((one) => disagreement(one, keys));
  // The clients' requests need not be those that reach a part.
  if (data.check === undefined && problems.length > 0) return { data, problems: [] };
  return { data: withArguments(data, agreed), problems };
}

function sentRequests(data: ScenarioData, protocol: AnyProtocol): Sent[] {
  const entry = entryProtocol(data, protocol);
  const generated = (asked: Asked, path: Path): Sent => {
    const { request, args = usualArguments(request, kindsOf(entry, request)) } = asked;
    return { asked, path, protocol: entry, args };
  };
  const workload = (data.clients?.operations ?? []).flatMap((first, i) =>
    requestsOf([first]).map((asked, position) => generated(asked, requestPath(['clients', 'operations', i], position))),
  );
  const script = (data.script ?? []).flatMap((asked, i) => {
    if (asked.session !== undefined) return [];
    // A scripted request has default arguments only if the protocol declares them.
    const kinds = kindsOf(protocol, asked.request);
    const args = asked.args ?? (kinds === undefined ? {} : usualArguments(asked.request, kinds));
    return { asked, path: ['script', i], protocol, args };
  });
  return [...workload, ...script];
}

/** Returns the distinct keys of some requests. `undefined` stands for those without a key. */
function keysOf(requests: readonly Sent[]): Plain[] {
  return [...new Set(requests.map(({ args }) => keyOf(args) as Plain))];
}

/**
 * @param key a default key: `$key` or undefined
 * @param keyCount the number of keys that `$key` stands for
 */
function mayBeAmong(key: Plain, others: readonly Plain[], keyCount: number): boolean {
  if (key === undefined) return others.includes(undefined);
  const names = others.filter((other) => typeof other === 'string');
  // Any variable, such as a saved result, may have the same value.
  if (names.some((name) => name.startsWith('$'))) return true;
  // With several groups of nodes, a key ends with the name of its group, as in `x@n4`.
  const constants = new Set(names.map((name) => name.split('@')[0]));
  for (let index = 0; index < keyCount; index++) if (constants.has(keyName(index))) return true;
  return false;
}

function withKey(args: Plain, key: Plain): Plain {
  const { key: _, ...rest } = isPlainRecord(args) ? args : {};
  return key === undefined ? rest : { key, ...rest };
}

function withArguments(data: ScenarioData, agreed: ReadonlyMap<Asked, Plain>): ScenarioData {
  const filled = <Request extends Asked>(asked: Request): Request =>
    agreed.has(asked) ? { ...asked, args: agreed.get(asked) } : asked;
  const { clients, script } = data;
  const operations = (clients?.operations ?? []).map((first) => ({
    ...filled(first),
    ...(first.then && { then: first.then.map(filled) }),
  }));
  return {
    ...data,
    ...(clients && { clients: { ...clients, operations } }),
    ...(script && { script: script.map(filled) }),
  };
}

function disagreement({ asked, path, args }: Sent, keys: readonly unknown[]): Problem {
  const described = (key: unknown): string =>
    key === undefined ? 'no key' : `the key ${key === '$key' ? key : showValue(key)}`;
  const others = keys.length === 0 ? 'different keys' : keys.map(described).join(' or ');
  const message =
    `${asked.request} has ${described(keyOf(args))} by default, but the other requests have ${others}, ` +
    'so the check would never compare them; give it "args"';
  return { path, message };
}
