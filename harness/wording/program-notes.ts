import { shorten } from '../../engine/content/format-plain.js';
import type { Fault, History, RunResult } from '../../engine/index.js';
import { ANY_MESSAGE } from '../../engine/programs/operating-system.js';
import { didYouMean } from '../nearest.js';

const LABELS_SHOWN_MAX = 12;
const VALUE_MAX = 40;

/**
 * Returns the end of a sentence about a label that no packet had: the labels that did occur, and the nearest one.
 * Programs do not declare their labels, so a misspelt one cannot be rejected before the run.
 */
export function labelsHint(label: string, { labels }: RunResult): string {
  if (labels === undefined || labels.has(label) || label === ANY_MESSAGE) return '';
  const all = [...labels];
  const shown = all.length > LABELS_SHOWN_MAX ? [...all.slice(0, LABELS_SHOWN_MAX), '…'] : all;
  return ` (labels in this run: ${shown.join(', ') || 'none'})${didYouMean(label, all)}`;
}

/** Explains why a link fault of programs had no effect, if no packet of the run had one of its labels. */
export function whyNoPacketMatched(fault: Fault, result: RunResult): string | null {
  const { labels } = result;
  if (labels === undefined || fault.do !== 'link') return null;
  const { types = [] } = fault;
  if (types.length === 0 || types.some((type) => type === ANY_MESSAGE || labels.has(type))) return null;
  return `no ${types.join(' or ')} was sent${labelsHint(types[0]!, result)}`;
}

/**
 * Returns a note if clients wrote only numbers, but read a number as a string. Redis and `response.text()` return
 * strings, and the drawing of a violation does not show the difference between 1 and "1".
 */
export function stringResultNote(history: History): string | null {
  const written = history.filter(({ type, value }) => type === 'invoke' && value !== null);
  if (!written.some(({ value }) => typeof value === 'number')) return null;
  if (written.some(({ value }) => typeof value === 'string')) return null;
  const read = history.find(({ type, value }) => type === 'ok' && typeof value === 'string' && /^-?\d+$/.test(value));
  if (read === undefined) return null;
  const text = shorten(read.value as string, VALUE_MAX);
  return `${read.f} returned the string "${text}", which does not equal the number ${text}; convert it with Number()`;
}
