// Tests often call a router alone, or an application without its global prefix. They then send `POST /users` where the
// server expects `POST /api/v1/users`.

import { getOrInsert } from '../../collections/maps.js';
import type { Call } from './code.js';
import { isWrite, type RecordedSetup } from './recorded-setup.js';
import type { RecordedStep } from './recorded-steps.js';
import type { Attempt, Rehearsal } from './rehearsal.js';

/** The routes with one first segment that are tried under each prefix. */
const PROBES_MAX = 4;
const NO_ROUTE = '/no-such-route';

/**
 * Finds the prefix under which the server has the routes of each first segment, and stores it in `setup.prefixes`.
 * @param routes one step for each route
 * @returns the routes that the server has under no prefix
 */
export function findMountPoints(
  rehearsal: Rehearsal,
  setup: RecordedSetup,
  routes: readonly RecordedStep[],
  prefixes: readonly string[],
): RecordedStep[] {
  const unknownReplies = new Map<string, Attempt>();
  /** A route is missing if the server answers it as it answers a path that cannot exist. */
  const exists = (step: RecordedStep, prefix: string): boolean => {
    const call = setup.call(step, { unique: 'names' });
    const send = (target: Call['target']): Attempt => rehearsal.attempt({ ...call, target: [prefix, ...target] });
    const unknown = getOrInsert(unknownReplies, call.method + prefix, () => send([NO_ROUTE]));
    // A login that guards all paths hides the difference.
    if (unknown.status >= 400 && unknown.status !== 404) return prefix === '';
    const reply = send(call.target);
    return reply.status !== unknown.status || withoutPaths(reply) !== withoutPaths(unknown);
  };
  const groups = new Map<string, RecordedStep[]>();
  for (const step of routes) getOrInsert(groups, step.exchange.segments[0]!, () => []).push(step);
  const missing: RecordedStep[] = [];
  for (const [segment, steps] of groups) {
    // Reads come first, because the memory of the application is not restored.
    const probes = steps.toSorted((a, b) => Number(isWrite(a)) - Number(isWrite(b))).slice(0, PROBES_MAX);
    const prefix = ['', ...prefixes].find((one) => probes.some((step) => exists(step, one)));
    if (prefix === undefined) missing.push(...steps);
    else setup.prefixes.set(segment, prefix);
  }
  rehearsal.reset();
  return missing;
}

/** Paths, times and request ids differ between two replies such as `Cannot POST /users`. They have a slash or a digit. */
const VARYING_WORD = /[^\s"<>]*[/\d][^\s"<>]*/g;
/** A longer error may have been cut in the middle of a word. */
const COMPARED_CHARS = 120;

function withoutPaths({ error, body }: Attempt): string {
  return (error ?? JSON.stringify(body)).replace(VARYING_WORD, '').slice(0, COMPARED_CHARS);
}
