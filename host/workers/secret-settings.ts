import type { Settings } from '../../harness/index.js';
import { MASK, patternOf, spellingsOf, urlMask } from './passwords.js';
import {
  GENERATED_WORD,
  hasPassword,
  isLong,
  isSecret,
  leavesOf,
  mayBeSecret,
  nameOf,
  type Leaf,
} from './secret-leaves.js';

/** The values of `--vary`, for each path. */
type Varied = Readonly<Record<string, readonly string[]>>;
export type Mask = (text: string) => string;

/** A secret that cannot be mistaken for a word or a number of a report. */
const DISTINCTIVE = /^(?![a-z-]+$|[\d.]+$).{6,}$/s;
const NUMBER = /^-?[\d.]+$/;

/** Returns the leaves of the settings that must not enter a file which is meant for others. */
export function privateLeaves(settings: Settings = {}): Leaf[] {
  return leavesOf(settings).filter((leaf) => mayBeSecret(leaf) || hasPassword(leaf));
}

/** True if a secret is masked wherever it appears. Any other is masked only beside its name. */
export function isDistinctive(value: string): boolean {
  return DISTINCTIVE.test(value) || (isLong(value) && !NUMBER.test(value));
}

/** Returns a function that masks all that may be a secret, in a file name or a file that is meant for others. */
export function secretMask(settings: Settings = {}, varied: Varied = {}): Mask {
  return maskOf(settings, varied, mayBeSecret);
}

/** Masks only recognized secrets, so that a printed command with any other value still reproduces its run. */
export function terminalMask(settings: Settings = {}, varied: Varied = {}): Mask {
  return maskOf(settings, varied, isSecret);
}

/** Masks the secrets in each string of some plain data. A format may shorten or encode a string, so this comes first. */
export function withoutSecrets<Data>(data: Data, settings: Settings = {}): Data {
  return privateLeaves(settings).length === 0 ? data : withMaskedStrings(data, secretMask(settings));
}

/** @param mask also gets the key under which it finds a string, or under which it finds the string's list */
export function withMaskedStrings<Data>(data: Data, mask: (text: string, key?: string) => string): Data {
  const masked = (value: unknown, key?: string): unknown => {
    if (typeof value === 'string') return mask(value, key);
    if (Array.isArray(value)) return value.map((item) => masked(item, key));
    if (typeof value !== 'object' || value?.constructor !== Object) return value;
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [mask(name), masked(field, name)]));
  };
  return masked(data) as Data;
}

/** The values of a varied setting are numbered, as in `***1` and `***2`, so that their rows can be told apart. */
function maskOf(settings: Settings, varied: Varied, isMasked: (leaf: Leaf) => boolean): Mask {
  const leaves = [
    ...leavesOf(settings).map((leaf) => ({ leaf, mask: MASK })),
    ...Object.entries(varied).flatMap(([path, values]) =>
      values.flatMap((text, i) => leavesOf({ [path]: text }).map((leaf) => ({ leaf, mask: `${MASK}${i + 1}` }))),
    ),
  ];
  // One secret may contain another, so the longer goes first.
  leaves.sort((a, b) => b.leaf.value.length - a.leaf.value.length);
  const masks = [
    ...leaves.filter(({ leaf }) => isMasked(leaf)).map(({ leaf, mask }) => valueMask(leaf, mask)),
    ...leaves.filter(({ leaf }) => hasPassword(leaf)).map(({ leaf, mask }) => urlMask([leaf.value], mask)),
    ...leaves.filter(({ leaf }) => isMasked(leaf)).flatMap(({ leaf, mask }) => wordMasks(leaf, mask)),
  ];
  return (text) => masks.reduce((masked, mask) => mask(masked), text);
}

function valueMask(leaf: Leaf, mask: string): Mask {
  const value = `(?:${spellingsOf(leaf.value).map(patternOf).join('|')})`;
  if (isDistinctive(leaf.value)) return replacing(value, mask);
  const name = patternOf(nameOf(leaf));
  const earlierItems = leaf.path.endsWith(nameOf(leaf)) ? '' : String.raw`(?:\.\d+|\W{1,6}[^\]*]{0,200}?)`;
  const masks = [
    // A number in JSON becomes a string, so that a page can still read its data.
    ...(NUMBER.test(leaf.value) ? [replacing(String.raw`(?<=${name}": ?)${value}(?![\w.])`, `"${mask}"`)] : []),
    replacing(String.raw`(?<=${name}${earlierItems}(?:[^\w*]|&quot;){1,8})${value}(?!\w)`, mask),
    ...(isLong(leaf.value) ? [replacing(String.raw`(?<![\d.:,[])${value}`, mask)] : []),
  ];
  return (text) => masks.reduce((masked, next) => next(masked), text);
}

/** A program may print the key alone, without the `Bearer` or the URL around it. */
function wordMasks({ value }: Leaf, mask: string): Mask[] {
  return (value.match(GENERATED_WORD) ?? []).map((word) => replacing(word, mask));
}

function replacing(source: string, mask: string): Mask {
  const pattern = new RegExp(source, 'g');
  return (text) => text.replace(pattern, mask);
}
