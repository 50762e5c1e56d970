import type { JSX } from 'preact';
import { signal } from '@preact/signals';
import { storePairOf } from '../../../scenarios/cap/store-pair.js';
import { createView } from '../../view/create-view.js';
import { RunContext, useRun, type ViewContext } from '../../view/view-context.js';
import { DepartureNotice } from '../departure-notice.js';
import { IdeaPanel } from '../logs/idea-panel.js';
import { LogGrid } from '../logs/log-grid.js';
import type { Size } from '../../scene/layout/geometry.js';
import { Scene } from '../../scene/scene.js';
import { loadPairView, shareClock, type PairView } from '../side-by-side/pair-view.js';
import { PairPicture } from '../side-by-side/two-stores.js';
import { NoteText, PaceBadge, StageCaption } from '../stage-caption.js';
import { usualPanels } from '../usual-panels.js';

export const SLIDE: Size = { width: 1280, height: 720 };

/** A read-only copy of a Stage, with its own clock. */
export interface StageCopy {
  readonly view: ViewContext;
  readonly stores: PairView | null;
}

/** @param record the run to show in place of the view's own */
export async function newStage({ model, live, player }: ViewContext, record = model.record): Promise<StageCopy> {
  const view = createView(record, null, false, signal('stage'));
  view.player.report.value = player.report.peek();
  const pair = storePairOf(record.header);
  const stores = pair && live ? await loadPairView(view, live, pair) : null;
  if (stores !== null) shareClock(stores);
  return { view, stores };
}

/** Adds an element outside the window, in which a slide can be laid out. The caller removes it. */
export function hiddenHost(): HTMLElement {
  const style = 'position: fixed; top: 0; left: 100vw';
  return document.body.appendChild(Object.assign(document.createElement('div'), { inert: true, style }));
}

/** Waits for Preact, which renders asynchronously. */
export function rendered(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve));
}

/** `stage` is everything, `question` leaves out the words that could answer one, and the others are single parts. */
export type SlideContent = 'stage' | 'question' | 'table' | 'cluster';

interface SlideProps extends StageCopy {
  readonly content?: SlideContent;
  readonly size?: Size;
}

/** The Stage without its controls, at a fixed size. A table is as high as it needs to be. */
export function Slide({ view, stores, content = 'stage', size = SLIDE }: SlideProps): JSX.Element {
  const isAsking = content === 'question';
  const height = content === 'table' ? 'auto' : `${size.height}px`;
  return (
    <RunContext.Provider value={view}>
      <div class="slide" data-content={content} style={`width: ${size.width}px; height: ${height}`}>
        {stores ? (
          <PairPicture view={stores} isAsking={isAsking} />
        ) : (
          <>
            <div class="stage-picture">
              {content === 'table' ? null : (
                <div class="stage-scene">
                  <Scene />
                  <PaceBadge />
                </div>
              )}
              {content === 'cluster' ? null : (
                <div class="stage-side">
                  <IdeaPanel />
                  {content !== 'stage' || usualPanels(view.model).includes('logs') ? <LogGrid /> : null}
                </div>
              )}
            </div>
            {content === 'stage' ? <StageCaption isAsking={false} /> : null}
            {content === 'stage' ? <RestingNote /> : null}
            {content === 'stage' ? <DepartureNotice isAsking={false} /> : null}
          </>
        )}
      </div>
    </RunContext.Provider>
  );
}

/** The line below the caption, such as the reason for a verdict. A moving picture has neither the time nor the room for it. */
function RestingNote(): JSX.Element | null {
  const { player } = useRun();
  const { note } = player.caption.value;
  return note === undefined || player.playing.value ? null : <NoteText text={note} />;
}
