import { checkWidth, columnOf, type RecordFormat } from './format.js';

/**
 * Disk failures with their location (rack, enclosure and slot), as in the logs of the Alpine (OLCF) and Campaign (LANL)
 * file systems published by George, Hanley and Zimmer. Each location becomes a node.
 *
 * @param lasts the assumed length of each outage in seconds, since the logs record only when a disk failed
 */
export const disks = (lasts: number): RecordFormat => ({
  name: 'disks',
  says: 'disk failures with rack, enclosure and slot',
  begin(first, into) {
    const time = columnOf(first, 'timestamp', 'time', 'date');
    const rack = columnOf(first, 'rack id', 'rack');
    // Some logs number their enclosures per server. Prefer the "unique enclosure" column if there is one, because it
    // numbers them per rack.
    const enclosure = columnOf(first, 'unique enclosure', 'enclosure');
    const slot = columnOf(first, 'slot', 'drive slot', 'disk');
    if ([time, rack, enclosure, slot].includes(-1)) return null;
    const action = columnOf(first, 'action');
    return {
      isHeading: true,
      read(row, line) {
        checkWidth(row, first, into, line);
        const place = [rack, enclosure, slot].map((column) => row.cell(column));
        if (place.includes('')) into.fail(line, 'expected a rack, an enclosure and a slot');
        const node = into.node(place.join('-'));
        const from = into.time(row, time, line);
        const cause = row.cell(action);
        into.outage(node, from, from + lasts, line, cause === '' ? null : { cause });
        into.remark(`no end time; assumed to last ${lasts} s (see --lasts)`, line);
      },
    };
  },
});
