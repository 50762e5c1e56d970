import { readFileSync } from 'node:fs';
import { UsageError } from '../base/errors.js';
import { decodeText } from '../base/text-decoding.js';
import { shownPath } from './javascript/process/call-site.js';
import { library } from './javascript/loader/libraries.js';
import { interpolate } from './shell/interpolate.js';

/** Linux's limit for one variable. Without it, 30 lines that each double a value would fill the memory. */
const VALUE_LENGTH_MAX = 128 * 1024;

type Variables = Readonly<Record<string, string | number | boolean>>;

/**
 * Parses a `.env` file as dotenv does, and expands references to earlier variables. A bare `$NAME` is left alone,
 * since passwords contain `$`.
 * @param overrides values that references prefer to those of the file
 * @throws UsageError if a value is too long
 */
export function parseEnvFile(text: string, overrides: Variables = {}): Record<string, string> {
  const { parse } = library('dotenv');
  const values = new Map<string, string>();
  const get = (name: string): string | undefined =>
    Object.hasOwn(overrides, name) ? String(overrides[name]) : values.get(name);
  for (const [name, written] of Object.entries(parse(text))) {
    const value = interpolate(written, { get }, (_, reference) => reference, true);
    if (value.length > VALUE_LENGTH_MAX)
      throw new UsageError('programs', `${name}: expected at most ${VALUE_LENGTH_MAX} characters, got ${value.length}`);
    values.set(name, value);
  }
  return Object.fromEntries(values);
}

/** @throws UsageError if the file cannot be read */
export function readEnvFile(path: string, overrides?: Variables): Record<string, string> {
  try {
    return parseEnvFile(decodeText(shownPath(path), readFileSync(path)), overrides);
  } catch (error) {
    if (error instanceof UsageError && error.code === 'encoding') throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const problem = code === 'ENOENT' ? 'there is no such file' : message;
    throw new UsageError('programs', `envFile: cannot read ${shownPath(path)}: ${problem}`);
  }
}
