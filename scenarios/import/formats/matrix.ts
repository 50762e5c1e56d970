import type { Cells } from '../cells.js';
import type { RecordFormat } from './format.js';

const UP = 49;
const DOWN = 48;

/** A row a sample, a column a host: 1 where it answered. */
export const matrix = (everySeconds: number): RecordFormat => ({
  name: 'matrix',
  says: 'samples of availability: a column a host, 1 for up',
  begin(first, into, next) {
    const isData = isSample(first);
    const isHeading = !isData && first.length === next.length && isSample(next);
    if (!isHeading && !isData) return null;
    const hosts = first.map((cell, place) => into.node(isHeading ? cell : `host ${place + 1}`));
    const states = hosts.map(() => UP);
    let time = 0;
    return {
      isHeading,
      read(row, line) {
        if (row.length !== hosts.length) into.fail(line, `${hosts.length} samples were expected, found ${row.length}`);
        for (let place = 0; place < hosts.length; place++) {
          const state = row.letter(place);
          if (state === states[place]) continue;
          if (state !== UP && state !== DOWN)
            into.fail(line, `0 or 1 was expected in column ${place + 1}, found ${JSON.stringify(row.cell(place))}`);
          states[place] = state;
          into.state(hosts[place]!, time, state === UP, line);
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
