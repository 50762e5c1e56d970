import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { legible } from '../../../checkers/report/legible.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import { toyScenario, Workplace } from '../../host/cli/workplace.js';

/** Control characters: ESC, BEL, CR, the 8-bit CSI, a bidirectional override and a line separator. */
const HOSTILE = '\u001b[31mred\u0007\r\u009b1m\u202eturned\u2028\n';
const OWN = new RegExp(String.raw`${'\u001b'}\[\d+m|\n`, 'g');
const actedOn = /[\p{Cc}\p{Zl}\u202e]/u;

describe('untrusted text', () => {
  it('has its control characters escaped', () =>
    expect(legible(HOSTILE)).toBe(String.raw`\u001b[31mred\u0007\r\u009b1m\u202eturned\u2028\n`));
  it.each(['naïve', '🙈', '東京', 'a b', '\\n', 'é', ''])('is unchanged if it has no control characters: %s', (text) =>
    expect(legible(text)).toBe(text),
  );
  it('never contains control characters after escaping, and stays valid JSON', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        expect(legible(text)).not.toMatch(actedOn);
        expect(JSON.parse(legible(JSON.stringify(text)))).toBe(text);
      }),
      { seed: 1 },
    );
  });
  it('is escaped in every field of a report except the drawing', () => {
    const report = { marks: { 'a\u0007': 1 }, list: [{ message: 'b\r' }], drawing: '\u001b[31mbar\u001b[0m' };
    expect(legibleReport(report)).toEqual({
      marks: { [String.raw`a\u0007`]: 1 },
      list: [{ message: String.raw`b\r` }],
      drawing: '\u001b[31mbar\u001b[0m',
    });
  });
  it('is quoted as a single shell word', () => expect(shellWord(`it's\u001b\\`)).toBe(String.raw`$'it\'s\u001b\\'`));
});

describe('the CLI', () => {
  let place: Workplace;
  beforeAll(() => {
    place = new Workplace();
  });
  afterAll(() => place.remove());
  const text = JSON.stringify(HOSTILE);
  const withoutOwn = (out: string): string => out.replaceAll(OWN, '');

  it.each([
    [
      'an error',
      { onTimer: `throw new Error(${text});` },
      String.raw`Error: \u001b[31mred\u0007\r\u009b1m\u202eturned`,
    ],
    ['a mark', { onTimer: `node.mark("elected" + ${text}, { by: ${text} });` }, String.raw`(by "\u001b[31mred\u0007\r`],
  ])('escapes control characters from %s in coloured output', async (_, change, shown) => {
    place.write('toy.ts', toyScenario(change));
    const { stdout, stderr } = await place.run(['run', 'toy.ts'], { env: { FORCE_COLOR: '1' } });
    expect(withoutOwn(stdout)).toContain(shown);
    expect(withoutOwn(stdout + stderr)).not.toMatch(actedOn);
    expect(stdout).not.toContain('\u001b[31mred');
  });
  it('escapes control characters in an unknown option', async () => {
    const { stderr } = await place.run(['run', 'raft/leader-crash', `--${HOSTILE}`]);
    expect(stderr).toContain(String.raw`\u001b[31mred`);
    expect(stderr.replaceAll('\n', '')).not.toMatch(actedOn);
  });
  it('gives NO_COLOR precedence over FORCE_COLOR without printing a warning', () => {
    // Node prints a warning by default when both are set.
    const { stdout, stderr } = place.spawn(['list', 'raft/happy'], { env: { NO_COLOR: '1', FORCE_COLOR: '1' } });
    expect([stdout.includes('\u001b'), stderr]).toEqual([false, '']);
  });
});
