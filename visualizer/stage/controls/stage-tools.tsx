import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { isIntroduction } from '../../../analysis/report/model/captions/captions.js';
import { lazy } from '../../widgets/lazy.js';
import { openRun } from '../../view/view-address.js';
import { useRun, useRunComputed, type ViewContext } from '../../view/view-context.js';
import { HEAL, intervene, isPartitioned } from '../../interactive/manual-actions.js';
import { EngineStatus } from '../../interactive/manual-controls.js';
import { RequestForm } from '../../interactive/lazy-request-form.js';
import { togglePlay } from '../../playback/keep-playing.js';
import type { RunModel } from '../../../analysis/report/model/run-model.js';
import { continuedRepro } from '../../interactive/changed-repro.js';

const NewSymbols = lazy(async () => (await import('../symbols/new-symbols.js')).NewSymbols);

/** The controls below the scene that belong to no single node or message. */
export function StageTools({ canRestart }: { readonly canRestart: boolean }): JSX.Element | null {
  const view = useRun();
  const { live, model, player, pinnedNode, pinnedMessage, openTool } = view;
  const canHeal = useRunComputed(() => isPartitioned(view)).value;
  const hasEnded = useRunComputed(() => player.cursor.value === model.events.length - 1 && !player.playing.value).value;
  const [node, message] = [pinnedNode.value, pinnedMessage.value];
  useEffect(() => {
    if (live !== null) live.problem.value = null;
    // A request form belongs to the selection for which it was opened.
    return () => void (openTool.value = null);
  }, [view, node, message]);
  if (live === null) return null;
  return (
    <div class="stage-tools" tabIndex={-1}>
      <EngineStatus live={live} />
      {openTool.value === 'request' && node === null ? <RequestForm selected={null} /> : null}
      {canHeal ? (
        <button type="button" class="primary" title="heal the network (h)" onClick={() => intervene(view, HEAL)}>
          heal network
        </button>
      ) : null}
      {hasEnded ? (
        <button type="button" class="primary" onClick={() => playAgain(view)}>
          play again
        </button>
      ) : null}
      {hasEnded && canRestart && model.record.footer.ending === 'finished' ? (
        <button type="button" title="Double the duration of the run" onClick={() => runLonger(view)}>
          run longer
        </button>
      ) : null}
      {hasEnded && canRestart && endsAtViolation(model) ? (
        <button type="button" title="Show what follows the violation" onClick={() => continuePast(view)}>
          continue past the violation
        </button>
      ) : null}
      {canRestart && isIntroduction(model) && !hasEnded ? <NewSymbols /> : null}
      {hasEnded || canHeal || live.branches.value.length > 1 ? null : (
        <span class="stage-hint">Click a node or a message, or draw a line to split the network.</span>
      )}
    </div>
  );
}

function playAgain(view: ViewContext): void {
  view.player.goTo(-1);
  togglePlay(view);
}

/** Opens the same run, with the user's interventions, at its present end and with twice the duration. */
function runLonger({ model }: ViewContext): void {
  const repro = JSON.parse(model.record.repro!) as Repro;
  const settings = { ...repro.settings, until: `${Math.ceil(model.endTime / 500)}ms` };
  openRun(JSON.stringify({ ...repro, settings }), { view: 'stage', at: model.endTime });
}

/** True if an invariant has stopped the run. A check of the history fails only after the end. */
function endsAtViolation({ record, events }: RunModel): boolean {
  return record.header.settings['continueAfterViolation'] === undefined && events.at(-1)?.kind === 'violation';
}

function continuePast({ model }: ViewContext): void {
  openRun(continuedRepro(model.record.repro!), { view: 'stage', at: model.endTime, event: model.events.at(-1)!.id });
}
