import { isRecord, type UnknownRecord } from '../../base/objects.js';
import type { ClientSession } from '../../engine/index.js';
import { type Problem, excerpt } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';

const PATH = ['clients', 'session'];

/**
 * Replaces the function in `clients.session` with `true`, and returns it separately. The clients of a scenario are then
 * plain data, which plans, repros and workers can copy. The input need not be valid.
 *
 * @param known the session of the scenario from which the input is derived
 */
export function withoutSessionCode<Input extends { readonly clients?: unknown }>(
  input: Input,
  known: ClientSession | undefined,
): { readonly input: Input; readonly session: ClientSession | undefined; readonly problems: Problem[] } {
  const clients: UnknownRecord = isRecord(input?.clients) ? input.clients : {};
  const { session, operations = [] } = clients;
  if (session === undefined || session === true) return { input, session: known, problems: [] };
  if (typeof session !== 'function') {
    const message = `expected a generator function, which YAML cannot hold, got ${excerpt(session)}`;
    return { input, session: known, problems: [{ path: PATH, message }] };
  }
  const plain = { ...input, clients: { ...clients, operations, session: true } };
  return { input: plain, session: session as ClientSession, problems: [] };
}

/** Validates `clients.session`, and the entries of the script that refer to it. */
export function sessionProblems(data: ScenarioData, session: ClientSession | undefined): Problem[] {
  const ofScript = (data.script ?? []).flatMap((entry, i): Problem[] => {
    const path = ['script', i, 'session'];
    if (entry.session === undefined) return [];
    if (session === undefined) return [{ path, message: 'the scenario has no clients.session' }];
    const isAlone = entry.args === undefined && entry.keep === undefined;
    return isAlone ? [] : [{ path, message: 'the session computes the arguments; remove args and keep' }];
  });
  const message = data.clients?.session === undefined ? undefined : mistakeIn(data, session);
  return message === undefined ? ofScript : [{ path: PATH, message }, ...ofScript];
}

function mistakeIn({ clients, selfCheck }: ScenarioData, session: ClientSession | undefined): string | undefined {
  if (session === undefined)
    return 'expected a generator function, got true; a scenario has its own in scenario.session';
  if (String(Reflect.get(session, Symbol.toStringTag)).startsWith('Async'))
    return 'expected a generator function, got an async function; write *session(client), and yield* in place of await';
  if (clients!.operations.length > 0) return 'expected either operations or session, got both';
  if (clients!.rate !== undefined) return 'a session waits for its replies; replace clients.rate with clients.think';
  if (clients!.opening?.weights !== undefined) return 'a session chooses its own requests; remove opening.weights';
  return selfCheck === undefined ? undefined : 'model: self chooses the requests itself; list them in operations';
}
