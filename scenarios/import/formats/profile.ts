import { numberIn, type Cells } from '../cells.js';
import type { TraceBuilder } from '../trace-builder.js';
import { isSample } from './matrix.js';
import type { RecordFormat } from './format.js';

/** `PERIODICITY 60` repeats the profile every 60 s. `LOOPAFTER 8` repeats it 8 s after its last line. */
const REPEATS = /^(PERIODICITY|LOOPAFTER)$/;
const CHANGES_MAX = 10_000_000;

/**
 * A SimGrid state profile: the times at which one host is turned off (0 or less) and on (more than 0), optionally
 * repeating.
 *
 * @param seconds the length to which a periodic profile is extended; at least one period is always read
 */
export const profile = (seconds: number): RecordFormat => ({
  name: 'profile',
  says: 'a SimGrid state profile',
  begin(first, into, next) {
    const isData = isLine(first) && isLine(next) && !(isSample(first) && isSample(next));
    if (!isData) return null;
    const node = into.node(nameOf(into.file));
    const changes: (readonly [time: number, isUp: boolean, line: number])[] = [];
    let repeats: readonly [word: string, seconds: number, line: number] | null = null;
    return {
      isHeading: false,
      read(row, line) {
        const [word, value] = [row.cell(0), row.number(1)];
        if (word.startsWith('%')) return;
        if (word === 'STOCHASTIC')
          into.fail(line, 'stochastic profiles are not supported; only fixed times can be read');
        if (value === null || row.length !== 2)
          return into.fail(line, `expected a time and a state, got ${JSON.stringify(row.cells().join(' '))}`);
        if (REPEATS.test(word)) return void (repeats = [word, value, line]);
        const time = into.time(row, 0, line);
        const before = changes.at(-1)?.[0] ?? 0;
        if (time < before) into.fail(line, `the times in a profile must not decrease, but ${time} follows ${before}`);
        if (value > 0 && value < 1)
          into.remark('value between 0 and 1, treated as on; is this a speed profile?', line, ['state', 'states']);
        changes.push([time, value > 0, line]);
      },
      end() {
        const last = changes.at(-1)?.[0] ?? 0;
        const period = repeats === null ? Infinity : repeats[0] === 'LOOPAFTER' ? last + repeats[1] : repeats[1];
        if (repeats !== null && !(period >= last && period > 0))
          into.fail(repeats[2], `a profile that lasts ${last} s cannot repeat every ${period} s`);
        const rounds = Math.max(1, Math.ceil(seconds / period));
        checkRounds(rounds * changes.length, into, repeats?.[2] ?? 1);
        for (let round = 0; round < rounds; round++)
          for (const [time, isUp, line] of changes)
            into.state(node, (round === 0 ? 0 : round * period) + time, isUp, line);
        if (period < Infinity) into.seen(rounds * period);
        into.seen(0);
      },
    };
  },
});

function isLine(cells: Cells): boolean {
  const [time = '', value] = cells;
  return cells.length === 2 && (REPEATS.test(time) || numberIn(time) !== null) && numberIn(value) !== null;
}

function checkRounds(changes: number, into: TraceBuilder, line: number): void {
  if (changes > CHANGES_MAX)
    into.fail(
      line,
      `repeating the profile would produce ${changes} state changes (the limit is ${CHANGES_MAX})`,
      'use a shorter window, such as --for 1d',
    );
}

/** Derives the host's name from the file name, because a profile does not contain it. */
function nameOf(file: string): string {
  return /([^/\\]+?)(?:\.[^./\\]*)?$/.exec(file)?.[1] ?? file;
}
