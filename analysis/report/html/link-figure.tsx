import { seconds } from '../../../engine/time.js';
import { linksInRun } from '../../failure-logs/links/link-faults.js';
import type { LinkSummary } from '../../failure-logs/links/link-summary.js';
import type { FailureRecord } from '../../failure-logs/record.js';
import { linkLanes } from './link-lanes.js';
import { pictureText } from './picture.js';
import { TimelinePlot, type Lane, type LaneGroup } from './plots/timeline-plot.js';
import { omissionNote } from './study-figures/metric-figure.js';

const LANES_MAX = 24;

/** Draws the links of a log over time, with the hosts that were down, as a standalone SVG image. */
export function linkFigure(record: FailureRecord, { partitions }: LinkSummary): string {
  const links = linkLanes(linksInRun(record.links?.all ?? [], record, 1));
  const hosts = Array.from(
    Map.groupBy(record.outages, ({ node }) => node),
    ([label, outages]): Lane => ({
      label,
      periods: outages.map(({ from, to }) => ({ from: seconds(from - record.from), to: seconds(to - record.from) })),
    }),
  );
  const shown = links.length > 0 ? links.slice(0, LANES_MAX) : [{ label: 'all links', periods: [] }];
  const groups: LaneGroup[] = [
    { heading: 'Links', lanes: shown, isService: false },
    { heading: 'Hosts down', lanes: hosts.slice(0, LANES_MAX), isService: false },
  ];
  const { complete, partial, oneWay } = partitions;
  const note =
    `Partitions: ${complete.count} complete, ${partial.count} partial, ${oneWay.count} one-way.` +
    omissionNote(LANES_MAX, links.length, 'lanes') +
    omissionNote(LANES_MAX, hosts.length, 'hosts');
  return pictureText(
    <TimelinePlot groups={groups} until={Math.max(1, seconds(record.to - record.from))} note={note} />,
  );
}
