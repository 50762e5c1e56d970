import { NOT_IMPLEMENTED } from '../../../engine/clients/final-reads-config.js';
import { UsageError } from '../../../base/errors.js';
import type { CallOutcome, ClientCall } from '../../../engine/programs/operating-system.js';
import type { ClientContext } from '../../program.js';
import { isRedirect } from '../library/redirect.js';
import { thrownFrames } from './call-site.js';
import { openTasks } from './open-tasks.js';
import type { SimulatedProcess } from './simulated-process.js';
import { toPlain } from './to-plain.js';
import { noteLostState } from './unseen-values.js';

const CAUSES_MAX = 3;

type ClientFunction = (args: unknown, context: ClientContext) => unknown;

/** Runs one attempt of an operation in a client's process, once the client's program has been loaded. */
export async function callClient(
  process: SimulatedProcess,
  loading: Promise<unknown>,
  call: ClientCall,
): Promise<void> {
  const exported = await loading;
  const { request } = call;
  const owner = [exported, (exported as { readonly default?: unknown } | undefined)?.default].find((one) =>
    functionsOf(one).includes(request),
  );
  if (owner === undefined) {
    if (call.isOptional === true) return call.complete({ type: 'fail', error: NOT_IMPLEMENTED });
    const hint = `its functions: ${functionsOf(exported).join(', ') || 'none'}`;
    throw process.abort(new UsageError('unknown-request', `${process.program} exports no function "${request}"`, hint));
  }
  call.offer?.(functionsOf(owner));
  await runFunction(process, owner, call, process.host.name);
}

/**
 * Runs a program's function for a request, and completes the call with the outcome.
 * @param client the client or the node that made the request
 */
export async function runFunction(
  process: SimulatedProcess,
  owner: unknown,
  call: ClientCall,
  client: string,
): Promise<void> {
  const { request, args, target, session, setup } = call;
  const calledAt = process.host.cluster.now();
  let outcome: CallOutcome;
  try {
    const context = {
      host: target,
      client,
      ...(session !== null && { session: { ...session } }),
      ...(setup !== undefined && { setup: toPlain(setup, 'setup') }),
    };
    const result = await (owner as Record<string, ClientFunction>)[request]!(toPlain(args, 'args'), context);
    if (Object.prototype.toString.call(result) === '[object Response]') {
      const message = `${process.program}: ${request} returned a Response, which a history cannot record`;
      const hint = 'check response.ok, and then return nothing, or the body: await response.json()';
      throw process.abort(new UsageError('programs', message, hint));
    }
    outcome = { type: 'ok', result: toPlain(result, `the result of ${request}`) };
    noteLostState(process, { use: 'result', name: request }, result);
  } catch (error) {
    // No network failure raises this error. As an unknown outcome, a typo in the function would go unnoticed.
    if (error instanceof ReferenceError || process.abortIfFatal(error)) throw error;
    const isDefinite = (error as { readonly definite?: unknown } | null)?.definite === true;
    outcome = {
      type: isDefinite ? 'fail' : 'info',
      error: errorText(error),
      stack: isDefinite ? [] : thrownFrames(error),
    };
    if (isRedirect(error)) outcome = { type: 'ok', result: { ...error } };
    const assertion = assertionIn(error);
    if (assertion !== undefined && process.end === null)
      process.host.trouble.noteAssertion({ message: assertion.message, stack: thrownFrames(assertion), calledAt });
  }
  if (process.beginCall('send', `to ${client}`)) call.complete(outcome);
}

/** Starts a call as a task, so that it is reported if it never settles. */
export function watchCall(process: SimulatedProcess, { request }: ClientCall, run: () => Promise<void>): Promise<void> {
  let state: 'open' | 'finished' = 'open';
  const settling = process.local(openTasks).start({ subject: () => `the call of ${request}`, state: () => state }, run);
  const finish = (): void => void (state = 'finished');
  settling.then(finish, finish);
  return settling;
}

/** Finds the error of `node:assert`, chai, vitest or Jest's `expect`, even if it is the cause of another. */
export function assertionIn(error: unknown, depth = 0): Error | undefined {
  if (typeof error !== 'object' || error === null || depth > CAUSES_MAX) return undefined;
  const { name, cause, errors } = error as Partial<AggregateError>;
  if (/^Assert/.test(String(name)) || 'matcherResult' in error) return error as Error;
  const inner: unknown[] = Array.isArray(errors) ? errors : [cause];
  return inner.map((one) => assertionIn(one, depth + 1)).find((one) => one !== undefined);
}

export function functionsOf(exported: unknown): string[] {
  return Object.entries(exported ?? {}).flatMap(([name, value]) => (typeof value === 'function' ? [name] : []));
}

/** Includes the cause, because every failure of `fetch` has the message "fetch failed". */
function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message;
}
