import type { PlanRandom } from '../../harness/swarm/plan-random.js';

/** One small mistake in a source file of invariants. */
export interface Slip {
  readonly line: number;
  readonly description: string;
  /** The changed file. It exports `slip`, whose `isReached` becomes true when the mistake is evaluated. */
  readonly source: string;
}

interface SlipKind {
  /** Matches the name or the word to replace. A dot or a quotation mark precedes it. */
  readonly pattern: RegExp;
  readonly replace: (found: string, random: PlanRandom) => string;
}

function misspelled(word: string, random: PlanRandom): string {
  const at = random.integer(1, word.length - 2);
  return random.pick([
    word[0]!.toUpperCase() + word.slice(1),
    word.toUpperCase(),
    word.slice(0, at) + word.slice(at + 1),
    word.slice(0, at) + random.pick(['a', 'e', 'r', 's']) + word.slice(at),
  ]);
}

export const SLIP_KINDS: Readonly<Record<string, SlipKind>> = {
  'misspelled value': {
    pattern: /(?<=[!=]== ')(?!object|string|number)[A-Za-z-]{3,}(?=')/g,
    replace: misspelled,
  },
  'renamed field': {
    pattern: /(?<=\b(?:durable|volatile|synced)\.)\w+/g,
    replace: (field) => `${field}Old`,
  },
  'wrong half of the state': {
    pattern: /(?<=\w\.)(?:durable|volatile)\b/g,
    replace: (half) => (half === 'durable' ? 'volatile' : 'durable'),
  },
  'forgotten memory': {
    pattern: /(?<=^ +[\w.]+\.)(?:set|add)(?=\(.*\);$)/gm,
    replace: () => 'has',
  },
};

const REACHED = `
export const slip = { isReached: false };
function reached(word) {
  slip.isReached = true;
  return word;
}`;

/** Returns every slip of one kind that a file allows. */
export function slipsIn(original: string, kind: string, random: PlanRandom): Slip[] {
  const { pattern, replace } = SLIP_KINDS[kind]!;
  return [...original.matchAll(pattern)].flatMap(({ 0: found, index }) => {
    const replacement = replace(found, random);
    if (replacement === found) return [];
    const before = original.slice(0, index - 1);
    const after = original.slice(index + found.length);
    const call = `reached('${replacement}')`;
    const changed = original[index - 1] === '.' ? `${before}[${call}]${after}` : before + call + after.slice(1);
    return { line: before.split('\n').length, description: `${replacement} for ${found}`, source: changed + REACHED };
  });
}
