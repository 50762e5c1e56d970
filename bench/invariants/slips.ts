import type { PlanRandom } from '../../harness/swarm/plan-random.js';

/** One small mistake in a source file of invariants. */
export interface Slip {
  readonly kind: string;
  readonly line: number;
  /** The new text at that line. */
  readonly text: string;
  readonly source: string;
}

interface SlipKind {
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

/** Returns every slip of one kind that a file allows. Comments and messages are left alone. */
export function slipsIn(original: string, kind: string, random: PlanRandom): Slip[] {
  const { pattern, replace } = SLIP_KINDS[kind]!;
  return [...original.matchAll(pattern)].flatMap(({ 0: found, index }) => {
    const linesBefore = original.slice(0, index).split('\n');
    const start = linesBefore.at(-1)!;
    const replacement = replace(found, random);
    if (replacement === found || /^\s*(?:\*|\/[/*])|`/.test(start)) return [];
    const rest = replacement + original.slice(index + found.length);
    const text = (start + rest.slice(0, rest.indexOf('\n'))).trim();
    return { kind, line: linesBefore.length, text, source: original.slice(0, index) + rest };
  });
}
