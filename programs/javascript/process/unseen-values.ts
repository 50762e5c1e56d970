import type { UnseenValue } from '../../../engine/programs/wait.js';
import { lostStateIn, unseenParts, type UnseenPart } from '../library/unseen-parts.js';
import { callSite } from './call-site.js';
import { hookMistake } from './hook-mistake.js';
import type { SimulatedProcess } from './simulated-process.js';

type Use = Pick<UnseenValue, 'use' | 'name'>;

/** Records that a check may read a value whose copy lacks some of its state, if it does. */
export function noteLostState(process: SimulatedProcess, use: Use, value: unknown): void {
  noteUnseen(process, use, lostStateOf(value));
}

export function noteUnseen({ host }: SimulatedProcess, { use, name }: Use, part: UnseenPart | undefined): void {
  const { unseenValues } = host.trouble;
  if (part === undefined || unseenValues.some((known) => known.use === use && known.name === name)) return;
  unseenValues.push({ use, name, part: textOf(part), site: callSite() });
}

/**
 * Ends the run if the checks of elections cannot see all of a term or a node's name. Two different ballots would look
 * equal, so even a violation would be uncertain.
 */
export function requireVisible(process: SimulatedProcess, what: string, value: unknown): void {
  const part = process.host.checkedInputs.elections ? lostStateOf(value) : undefined;
  if (part !== undefined)
    throw hookMistake(
      process,
      `${what}: a check cannot see ${textOf(part)}`,
      'pass plain data, or give the object a toJSON',
    );
}

function lostStateOf(value: unknown): UnseenPart | undefined {
  return typeof value === 'object' || typeof value === 'symbol' ? lostStateIn(unseenParts(value)) : undefined;
}

function textOf({ description, path }: UnseenPart): string {
  return path === '' ? description : `${description} at ${path}`;
}
