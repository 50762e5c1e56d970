import { expect, it } from 'vitest';
import { privateWordsIn } from '../private-words.js';
import { readTree } from './repository.js';

/** The code whose strings can reach the terminal. Schemas and HTML pages describe settings and fields by their names. */
const SOURCE = /^(?:analysis|harness|host)\/(?!report\/(?:json|html)\/|schema\/|fields\/).+\.ts$/;
const COMMENT = /^\s*(?:\/\/|\/?\*)/;
const STRING = /'[^']*'|`[^`]*`|"[^"]*"/g;
const INTERPOLATION = /\$\{[^}]*\}/g;
/** Shorter strings are names, such as those of random choices. */
const WORDS_MIN = 3;

it('no message uses a private word', () => {
  const messages = [...readTree()]
    .filter(([path]) => SOURCE.test(path))
    .flatMap(([, text]) => text.split('\n').filter((line) => !COMMENT.test(line)))
    .flatMap((line) => line.replaceAll(INTERPOLATION, '…').match(STRING) ?? [])
    .filter((literal) => literal.split(' ').length >= WORDS_MIN);
  expect(messages.length).toBeGreaterThan(1_000);
  expect(messages.filter((message) => privateWordsIn(message).length > 0)).toEqual([]);
});
