import { numberIn } from '../cells.js';
import type { RecordFormat } from './format.js';

/**
 * The `.avt` files of Godfrey's Repository of Availability Traces: a line a node, with its name, how many times it was up, and when each of
 * these began and ended.
 */
export const sessions: RecordFormat = {
  name: 'avt',
  says: 'sessions of nodes, as in Godfrey’s .avt files',
  begin([, count, ...times], into) {
    const numbers = times.map((cell) => numberIn(cell));
    // Samples of hosts are ones and noughts throughout.
    const isData = times.length > 0 && times.length === 2 * Number(count) && numbers.some((time) => time! > 1);
    if (!isData || numbers.includes(null)) return null;
    const known = new Set<number>();
    return {
      isHeading: false,
      read(row, line) {
        const stated = row.number(1);
        if (stated === null || row.length !== 2 + 2 * stated)
          into.fail(
            line,
            `${row.cell(1)} sessions with a beginning and an end were expected, found ${row.length - 2} times`,
          );
        if (stated === 0) return into.remark('was never up, and is left out', line, ['node', 'nodes']);
        const node = into.nodeIn(row, 0, line);
        if (known.has(node)) return into.remark('has a line already, which counts', line, ['node', 'nodes']);
        known.add(node);
        let before = -Infinity;
        for (let place = 2; place < row.length; place++) {
          const time = into.time(row, place, line);
          if (time < before) into.fail(line, `the times of ${row.cell(0)} go back from ${before} to ${time}`);
          // Two sessions that touch are one.
          if (place % 2 === 1 || time > before) into.state(node, time, place % 2 === 0, line);
          before = time;
        }
      },
    };
  },
};
