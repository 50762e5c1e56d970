import type { ComparedService } from '../../failure-logs/jepsen/compare-service.js';
import type { IncidentTimeline } from '../../failure-logs/jepsen/incident-timeline.js';
import { laneLabel, timeScaleNote } from '../text/incident-lines.js';
import { durationText } from '../text/layout.js';
import { fractionText } from '../text/service-lines.js';
import { markupOf } from './markup.js';
import { TimelinePlot, type Lane, type LaneGroup } from './plots/timeline-plot.js';

/** A shorter edge without a comparison, such as the replay's first election, is too narrow to hatch. */
const HATCHED_FRACTION_MIN = 0.01;

/** Draws the faults of an incident above the recorded and the replayed outages, as a standalone SVG file. */
export function incidentFigure(timeline: IncidentTimeline): string {
  const { protocol, seed, until, lanes, service } = timeline;
  const edges = [
    { from: 0, to: service.from },
    { from: service.to, to: until },
  ];
  const unmeasured = edges.filter(({ from, to }) => to - from > HATCHED_FRACTION_MIN * until);
  const serviceLane = (label: string, { outages }: ComparedService): Lane => ({ label, periods: outages, unmeasured });
  const groups: LaneGroup[] = [
    {
      heading: 'Faults',
      lanes: lanes.map((lane) => ({ label: laneLabel(lane), periods: lane.periods })),
      isService: false,
    },
    {
      heading: 'No service',
      lanes: [serviceLane('recorded', service.recorded), serviceLane('replayed', service.replayed)],
      isService: true,
    },
  ];
  const note =
    `Uptime: ${fractionText(service.recorded.uptime)} recorded, ${fractionText(service.replayed.uptime)} replayed ` +
    `(${protocol}, seed ${seed}). An outage is more than ${durationText(service.outageAfter)} without a served request.`;
  return `${markupOf(<TimelinePlot groups={groups} until={until} note={note + timeScaleNote(timeline)} />)}\n`;
}
