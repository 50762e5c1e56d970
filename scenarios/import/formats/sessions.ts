import { numberIn } from '../cells.js';
import type { RecordFormat } from './format.js';

/**
 * The `.avt` files in Godfrey's Repository of Availability Traces. Each line has a node's name, its number of sessions
 * (periods of uptime), and the start and end of each session.
 */
export const sessions: RecordFormat = {
  name: 'avt',
  says: 'node sessions, as in Godfrey’s .avt files',
  begin([, count, ...times], into) {
    const numbers = times.map((cell) => numberIn(cell));
    // Require at least one time greater than 1, so that an availability matrix, which contains only ones and zeros, is
    // not mistaken for this format.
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
            `expected a start and an end time for each of ${row.cell(1)} sessions, got ${row.length - 2} times`,
          );
        if (stated === 0) return into.remark('never up; omitted', line, ['node', 'nodes']);
        const node = into.nodeIn(row, 0, line);
        if (known.has(node))
          return into.remark('listed more than once; the first line is used', line, ['node', 'nodes']);
        known.add(node);
        let before = -Infinity;
        for (let index = 2; index < row.length; index++) {
          const time = into.time(row, index, line);
          if (time < before)
            into.fail(line, `the times for ${row.cell(0)} must not decrease, but ${time} follows ${before}`);
          // Merge adjacent sessions.
          if (index % 2 === 1 || time > before) into.state(node, time, index % 2 === 0, line);
          before = time;
        }
      },
    };
  },
};
