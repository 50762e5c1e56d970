import { ideaTableAt } from '../../../analysis/report/model/idea-table.js';
import { logGridAt } from '../../../analysis/report/model/log-grid.js';
import { messageLabel } from '../../../analysis/report/model/message-label.js';
import { factTables, nodeFacts, nodeTally } from '../../../analysis/report/model/node-summary.js';
import { describeOperation, knownAt } from '../../../analysis/report/model/operations.js';
import { flightsAt } from '../../../visualizer/playback/flights.js';
import { usualPanels } from '../../../visualizer/stage/usual-panels.js';
import type { Lecture } from '../what-ifs/lecture.js';

/** The texts that the Stage draws at a stop, from the functions that its components call. */
export interface Picture {
  /** The term, epoch or ballot inside each running node. */
  readonly terms: ReadonlyMap<string, string>;
  /** The messages in flight, and those that were just lost. */
  readonly envelopes: readonly { readonly from: string; readonly text: string }[];
  /** Every text, including those above. */
  readonly all: string;
}

export function pictureOf({ model, at, time }: Lecture): Picture {
  const running = [...model.states.at(at)].filter(([, { status }]) => status === 'up');
  const terms = new Map(
    running.flatMap(([node, { role }]) => (role?.term === undefined ? [] : [[node, `${role.term}`]])),
  );
  const envelopes = flightsAt(model, at, time).flights.map(({ leg }) => ({
    from: leg.from,
    text: messageLabel(model, leg).values,
  }));
  const besideNodes = running.flatMap(([node]) => {
    const tally = nodeTally(model, node, at);
    return [
      ...(terms.has(node) ? [`${model.termNameOf(node)} ${terms.get(node)}`] : []),
      ...nodeFacts(model, node, at).map(({ name, value }) => `${name} ${value}`),
      ...(tally === null ? [] : [`${tally.granted.length} of ${tally.total}, ${tally.needed} needed`]),
    ];
  });
  const requests = model.clients.flatMap((client) => {
    const latest = model.operations.findLast((operation) => operation.client === client && operation.beginsAt <= at);
    return latest === undefined ? [] : describeOperation(knownAt(latest, at));
  });
  const hasLogs = usualPanels(model).includes('logs');
  const cells = (hasLogs ? logGridAt(model, at) : []).flatMap(({ lines }) =>
    lines.flatMap(({ row: { cells: own, first } }) =>
      own.flatMap((cell, i) =>
        cell
          ? `${first === undefined ? '' : `entry ${first + i}`} ${cell.text} ${cell.name ?? ''} ${model.termNameOf(model.nodes[0]!)} ${cell.group}`
          : [],
      ),
    ),
  );
  const tables = JSON.stringify([hasLogs ? factTables(model, at) : null, ideaTableAt(model, at)]);
  const texts = [...besideNodes, ...envelopes.map(({ text }) => text), ...requests, ...cells, tables];
  return { terms, envelopes, all: texts.join('\n') };
}
