import { checkWidth, columnOf, headingOf, type RecordFormat } from './format.js';

const CAUSES = ['facilities', 'hardware', 'human error', 'network', 'undetermined', 'software'];

/**
 * The Los Alamos National Laboratory data set LA-UR-05-7318: one node failure per line, with one column per category of
 * cause.
 */
export const lanl: RecordFormat = {
  name: 'lanl',
  says: 'Los Alamos failure data, LA-UR-05-7318',
  begin(first, into) {
    const needed = ['system', 'nodenumz', 'prob started', 'prob fixed'].map((name) => columnOf(first, name));
    if (needed.includes(-1)) return null;
    const [system, number, started, fixed] = needed as [number, number, number, number];
    const causes = first.flatMap((cell, column) => (CAUSES.includes(headingOf(cell)) ? [column] : []));
    return {
      isHeading: true,
      read(row, line) {
        checkWidth(row, first, into, line);
        // Parse the IDs as numbers, because some programs export 3 as 3.0.
        const [a, b] = [system, number].map((column) => row.number(column) ?? row.cell(column));
        if (a === '' || b === '') into.fail(line, 'expected a system and a node number');
        const node = into.node(`${a}-${b}`);
        const from = into.time(row, started, line, 'days');
        const to = into.time(row, fixed, line, 'days');
        const cause = causes.map((column) => row.cell(column)).find((cell) => cell !== '');
        into.outage(node, from, to, line, cause === undefined ? null : { cause });
      },
    };
  },
};
