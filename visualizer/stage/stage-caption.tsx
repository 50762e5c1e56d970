import type { JSX } from 'preact';
import { isIntroduction, type Caption } from '../../report/model/captions/captions.js';
import { useRun } from '../app/view-context.js';

/** A longer caption gets smaller type, so that it still fits on two lines. */
const LONG_CAPTION = 115;

/** @param props.isAsking true while a lesson asks a question, which the result of the run could answer */
export function StageCaption({ isAsking }: { readonly isAsking: boolean }): JSX.Element {
  return <CaptionText caption={useRun().player.caption.value} isAsking={isAsking} />;
}

/** The line below the caption. A run that has any notes keeps the room for them, so that the cluster does not move. */
export function CaptionNote(): JSX.Element | null {
  const { model, player } = useRun();
  if (player.report.value === null && !isIntroduction(model)) return null;
  return (
    <p class="stage-note" aria-live="polite">
      {player.caption.value.note}
    </p>
  );
}

export function CaptionText(props: {
  readonly caption: Pick<Caption, 'text' | 'kind' | 'isDecisive'>;
  readonly isAsking: boolean;
}): JSX.Element {
  const { text, kind, isDecisive } = props.caption;
  const isSpoiler = props.isAsking && (kind === 'violation' || kind === 'conclusion' || kind === 'opening');
  return (
    <p class="stage-caption" aria-live="polite" {...(!isSpoiler && { 'data-kind': kind, 'data-decisive': isDecisive })}>
      {isSpoiler ? null : <span class={text.length > LONG_CAPTION ? 'is-long' : ''}>{text}</span>}
    </p>
  );
}

/** Tells the audience when time passes much faster or slower than usual. */
export function PaceBadge(): JSX.Element | null {
  const pace = useRun().player.pace.value;
  return pace === 'normal' ? null : <p class="stage-pace">{pace}</p>;
}
