import { numberIn, type Cells } from '../cells.js';
import type { Gathering } from '../gathering.js';
import { isSample } from './matrix.js';
import type { RecordFormat } from './format.js';

/** `PERIODICITY 60`: it begins again every 60 s. `LOOPAFTER 8`: 8 s after its last line. */
const REPEATS = /^(PERIODICITY|LOOPAFTER)$/;
const CHANGES_MAX = 10_000_000;

/**
 * A state profile of SimGrid: the times at which one host is turned off (0 or less) and on (more than 0), and whether it begins anew.
 *
 * @param seconds so far a profile goes that repeats itself; default: once
 */
export const profile = (seconds: number): RecordFormat => ({
  name: 'profile',
  says: 'a state profile of SimGrid',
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
          into.fail(line, 'this profile draws its times by chance, and only fixed ones are read');
        if (value === null || row.length !== 2)
          return into.fail(line, `a time and a state were expected, found ${JSON.stringify(row.cells().join(' '))}`);
        if (REPEATS.test(word)) return void (repeats = [word, value, line]);
        const time = into.time(row, 0, line);
        const before = changes.at(-1)?.[0] ?? 0;
        if (time < before)
          into.fail(line, `the times of a profile go up, and here they go back from ${before} to ${time}`);
        if (value > 0 && value < 1)
          into.remark('is between 0 and 1, and counts as on: is this a profile of speeds?', line, ['state', 'states']);
        changes.push([time, value > 0, line]);
      },
      end() {
        const last = changes.at(-1)?.[0] ?? 0;
        const period = repeats === null ? Infinity : repeats[0] === 'LOOPAFTER' ? last + repeats[1] : repeats[1];
        if (repeats !== null && !(period >= last && period > 0))
          into.fail(repeats[2], `a profile of ${last} s cannot begin again after ${period} s`);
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

function checkRounds(changes: number, into: Gathering, line: number): void {
  if (changes > CHANGES_MAX)
    into.fail(line, `it repeats itself to ${changes} changes (at most ${CHANGES_MAX} are made)`, 'take less: --for 1d');
}

/** A profile does not name its host: the file does. */
function nameOf(file: string): string {
  return /([^/\\]+?)(?:\.[^./\\]*)?$/.exec(file)?.[1] ?? file;
}
