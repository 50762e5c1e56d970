import type { JSX } from 'preact';
import type { RunModel } from '../../report/model/run-model.js';
import { Segmented } from '../app/controls.js';
import { useRun, type ViewContext } from '../app/view-context.js';

type LowerPanel = ViewContext['lowerPanel']['value'];

const PANELS: readonly LowerPanel[] = ['load', 'history'];

/** A composed system opens with its load, unless the client history has the evidence for a violation. */
export function firstLowerPanel({ parts, marked }: RunModel): LowerPanel {
  return parts.length > 0 && marked.size === 0 ? 'load' : 'history';
}

/** The buttons that switch between the two panels below the space-time diagram of a composed system. */
export function LowerPanelChoice(): JSX.Element | null {
  const { model, lowerPanel } = useRun();
  if (model.parts.length === 0) return null;
  return <Segmented label="Panel" among={PANELS} chosen={lowerPanel} />;
}
