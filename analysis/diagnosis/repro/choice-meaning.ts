import type { ChoiceOverride } from '../../../engine/random/choice-override.js';

/** Describes what happens to a message for each kind of random network choice, except latency. */
const HAPPENS: Readonly<Record<string, string>> = {
  'net.loss': 'is lost',
  'net.duplicate': 'arrives twice',
  'net.corrupt': 'arrives corrupted',
};

/**
 * Explains a choice for the reader of a repro. For example, the value 0 for `net.duplicate n2>n3 Vote#3` becomes "the
 * 3rd Vote from n2 to n3 arrives twice".
 * @param value a number in [0, 1), or the name of the default choice
 */
export function choiceMeaning(key: string, value: ChoiceOverride): string {
  const [, label = key, scope = '', number = ''] = /^(\S+)(?: (.*))?#(\d+)$/.exec(key) ?? [];
  const [, from, to, type] = /^(\S+)>(\S+) (.+)$/.exec(scope) ?? [];
  const what =
    type === undefined
      ? `the ${ordinal(number)} ${label.replace(/^node\./, '')}${scope === '' ? '' : ` of ${scope}`}`
      : `the ${ordinal(number)} ${type} from ${from} to ${to}`;
  if (typeof value !== 'number') return `${what} takes its default value`;
  const share = `${Number((value * 100).toPrecision(2))}%`;
  const happens = HAPPENS[label];
  // An event with probability p happens if the random value is less than p.
  if (happens !== undefined) return `${what} ${happens}${value === 0 ? '' : ` if the probability exceeds ${share}`}`;
  const [least, more] =
    label === 'net.latency' ? ['has the minimum latency', 'is slower'] : ['has its minimum value', 'is larger'];
  return value === 0 ? `${what} ${least}` : `${what} ${more} than ${share} of samples`;
}

export function ordinal(number: string): string {
  const ending = /(?<!1)[123]$/.exec(number)?.[0];
  return `${number}${ending === undefined ? 'th' : ['st', 'nd', 'rd'][Number(ending) - 1]!}`;
}
