import type { Cells } from '../cells.js';
import type { RecordFormat } from './format.js';

const UP = 49;
const DOWN = 48;

/** An availability matrix with one row per sample and one column per host. A 1 means that the host responded. */
export const matrix = (everySeconds: number): RecordFormat => ({
  name: 'matrix',
  says: 'availability samples: one column per host, 1 for up',
  begin(first, into, next) {
    const isData = isSample(first);
    const isHeading = !isData && first.length === next.length && isSample(next);
    if (!isHeading && !isData) return null;
    const hosts = first.map((cell, index) => into.node(isHeading ? cell : `host ${index + 1}`));
    const states = hosts.map(() => UP);
    let time = 0;
    return {
      isHeading,
      read(row, line) {
        if (row.length !== hosts.length) into.fail(line, `expected ${hosts.length} samples, got ${row.length}`);
        for (let index = 0; index < hosts.length; index++) {
          const state = row.letter(index);
          if (state === states[index]) continue;
          if (state !== UP && state !== DOWN)
            into.fail(line, `expected 0 or 1 in column ${index + 1}, got ${JSON.stringify(row.cell(index))}`);
          states[index] = state;
          into.state(hosts[index]!, time, state === UP, line);
        }
        into.seen(time);
        time += everySeconds;
      },
      readAgain() {
        into.seen(time);
        time += everySeconds;
      },
    };
  },
});

export function isSample(cells: Cells): boolean {
  return cells.length > 1 && cells.every((cell) => /^[01]$/.test(cell));
}
