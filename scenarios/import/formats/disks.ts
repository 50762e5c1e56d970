import { checkWidth, columnOf, type RecordFormat } from './format.js';

/**
 * Failures of disks, each with its place: rack, enclosure and slot. So are those of the file systems Alpine (OLCF) and Campaign (LANL) that
 * George, Hanley and Zimmer published. A node is a disk's place.
 *
 * @param lasts seconds: such a log tells when a disk failed, and not until when
 */
export const disks = (lasts: number): RecordFormat => ({
  name: 'disks',
  says: 'failures of disks, with rack, enclosure and slot',
  begin(first, into) {
    const time = columnOf(first, 'timestamp', 'time', 'date');
    const rack = columnOf(first, 'rack id', 'rack');
    // Where enclosures are numbered by server, another column numbers them by rack.
    const enclosure = columnOf(first, 'unique enclosure', 'enclosure');
    const slot = columnOf(first, 'slot', 'drive slot', 'disk');
    if ([time, rack, enclosure, slot].includes(-1)) return null;
    const action = columnOf(first, 'action');
    return {
      isHeading: true,
      read(row, line) {
        checkWidth(row, first, into, line);
        const place = [rack, enclosure, slot].map((column) => row.cell(column));
        if (place.includes('')) into.fail(line, 'a rack, an enclosure and a slot were expected');
        const node = into.node(place.join('-'));
        const from = into.time(row, time, line);
        const cause = row.cell(action);
        into.outage(node, from, from + lasts, line, cause === '' ? null : { cause });
        into.remark(`has no end in the record, and lasts ${lasts} s (--lasts)`, line);
      },
    };
  },
});
