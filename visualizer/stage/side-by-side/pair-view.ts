import { computed, effect, untracked } from '@preact/signals';
import type { RunModel } from '../../../analysis/report/model/run-model.js';
import { showValue } from '../../../protocols/parts/values.js';
import { attempt, narrationOf, picturedNode, type AnyShape } from '../../../analysis/report/model/protocol-views.js';
import {
  pairCaptions,
  type TimedCaption,
  type TitledRun,
} from '../../../analysis/report/model/stores/pair-captions.js';
import { staleReadsOf, storedValue } from '../../../analysis/report/model/stores/store-score.js';
import type { StorePair } from '../../../scenarios/cap/store-pair.js';
import { groupTitle } from '../../../teaching/catalogue/titles.js';
import { HEAD_START, type Stop, type Stops } from '../../playback/caption-stops.js';
import { createView } from '../../view/create-view.js';
import type { SideBySide, ViewContext } from '../../view/view-context.js';
import type { InteractiveRun } from '../../interactive/interactive-run.js';
import { otherRepro, type PairedRun } from '../../live/paired-run.js';
import type { DeclaredRequest } from '../../live/run-setup.js';
import { clearSelection, isHeld } from '../../playback/keep-playing.js';
import { loadProtocolViews } from '../../source/protocol-views.js';
import { PairPacer } from './pair-pacer.js';

export type StoreView = ViewContext & TitledRun;

/** The state of two stores on one clock, which is that of the main store. */
export interface PairView {
  readonly pair: StorePair;
  readonly main: StoreView;
  readonly other: StoreView;
  readonly options: PairedRun['options'];
  readonly captions: readonly TimedCaption[];
}

/** Runs the other store with the actions of the branch that `live` shows, and combines it with a view of that branch. */
export async function loadPairView(view: ViewContext, live: InteractiveRun, pair: StorePair): Promise<PairView> {
  const { record, options } = await live.pairedRun(JSON.stringify(otherRepro(view.model.record, pair)));
  await loadProtocolViews(record);
  const shared = view.live && sharedControls(view.live, view, pair);
  const storeView = (title: string, own: ViewContext): StoreView => ({
    ...own,
    title,
    live: shared,
    sideBySide: sideBySideOf(own, pair, options),
  });
  const main = storeView(quorumTitle(options), view);
  const other = storeView(
    groupTitle(record.header.protocol),
    createView(record, null, view.showsFuture, view.viewMode),
  );
  other.player.seek(view.player.now.peek());
  return { pair, main, other, options, captions: pairCaptions([other, main]) };
}

export function quorumTitle(options: PairedRun['options']): string {
  return options['sloppy'] === true ? 'Sloppy quorum' : 'Strict quorum';
}

/** Returns a value that the run never writes, so that a read shows which write it has seen. */
export function unusedValue({ model }: ViewContext): number {
  return 1 + Math.max(0, ...model.operations.map(({ asked }) => (typeof asked === 'number' ? asked : 0)));
}

/** Makes the main store's player drive both stores, until the returned function is called. */
export function shareClock({ main, other, captions }: PairView): () => void {
  const { model, player } = main;
  player.ownPacer.value = () => new PairPacer(model, player, captions, () => isHeld(other));
  player.ownStops.value = pairStops(model, captions);
  return effect(() => {
    const now = player.now.value;
    if (player.playing.value && !other.player.playing.peek()) clearSelection(other);
    other.player.playing.value = player.playing.value;
    untracked(() => other.player.seek(now));
  });
}

/** An action in either scene changes the main run at the current time, and the other run is derived from that. */
function sharedControls(live: InteractiveRun, view: ViewContext, { key }: StorePair): InteractiveRun {
  const { player } = view;
  // The request form offers only what both stores accept.
  const requests: DeclaredRequest[] = [
    { name: 'read', kinds: { key: 'string' }, usual: { key } },
    { name: 'write', kinds: { key: 'string', value: 'number' }, usual: { key, value: unusedValue(view) } },
  ];
  const setup = computed(() => live.setup.value && { ...live.setup.value, requests });
  return { ...live, setup, change: (_, actions) => live.change({ time: Math.floor(player.now.peek()) }, actions) };
}

function sideBySideOf(
  { model }: ViewContext,
  { sites, homes, key }: StorePair,
  options: PairedRun['options'],
): SideBySide {
  const replicas = options['n'] as number;
  const holds = (test: 'isUncommitted' | 'isStandIn', node: string, cursor: number): boolean => {
    const pictured = picturedNode<AnyShape>(node, model.states.at(cursor).get(node));
    return pictured !== null && attempt(() => narrationOf(model, node)[test]?.(pictured, key, replicas)) === true;
  };
  return {
    sites: new Map(
      Object.entries(sites).flatMap(([site, members]) => members.map((member) => [member, site] as const)),
    ),
    homes,
    staleReads: staleReadsOf(model),
    isUncommitted: (node, cursor) => holds('isUncommitted', node, cursor),
    valueText(node, cursor) {
      const value = storedValue(model, node, key, cursor);
      const text = value === undefined ? '' : `${key}=${showValue(value)}`;
      if (holds('isUncommitted', node, cursor)) return `${text}?`;
      if (!holds('isStandIn', node, cursor)) return text;
      // In a strict quorum nobody stands in. A coordinator may keep a hint, but no read or write counts it.
      if (options['sloppy'] !== true) return '';
      return text === '' ? 'spare' : `(${text})`;
    },
  };
}

/** Stops at every caption of two stores. The last stop leaves the rest of the run for the user's own requests. */
function pairStops({ flightUs }: RunModel, captions: readonly TimedCaption[]): Stops {
  const indexAt = (now: number): number => captions.findLastIndex(({ time }) => time <= now);
  const stopOf = (index: number): Stop => {
    const { time, kind } = captions[index]!;
    const gap = (captions[index + 1]?.time ?? Infinity) - time;
    return { time: kind === 'client' ? time + Math.floor(Math.min(HEAD_START * flightUs, gap / 2)) : time };
  };
  return {
    after: (_, now) => (indexAt(now) === captions.length - 1 ? { time: now } : stopOf(indexAt(now) + 1)),
    before: (_, now) => stopOf(Math.max(0, indexAt(now) - 1)),
  };
}
