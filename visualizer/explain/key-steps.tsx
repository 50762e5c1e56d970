import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { type Signal } from '@preact/signals';
import { formatSeconds } from '../../base/format-time.js';
import { legible } from '../../checkers/report/legible.js';
import type { SourcePosition } from '../../analysis/diagnosis/index.js';
import { withoutGuesses } from '../../analysis/diagnosis/explain/suspect.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { DebugCommand } from '../events/debug-command.js';
import { revealLine } from '../events/story-panel.js';
import { goTo } from '../playback/go-to.js';
import type { KeySteps, PlacedFact, PlacedStep } from './explanation-of.js';
import { SourcePanel } from './source-panel.js';
import { useKept } from '../widgets/use-kept.js';

interface KeyStepProps {
  /** Null while the engine is searching for them. */
  readonly keySteps: KeySteps | null;
  /** True to start at the cause of a stall, at the first suspect, or else at a key step with code. */
  readonly opensAtCause: boolean;
  readonly onCompare: () => void;
}

/** The suspect that the user has clicked. It is shown until the cursor leaves `at`. */
interface ShownSuspect {
  readonly index: number;
  readonly at: number;
}

/** The list of key steps and, below it, the code of the step at the cursor. */
export function KeyStepPanels({ keySteps, opensAtCause, onCompare }: KeyStepProps): JSX.Element {
  const view = useRun();
  const { model, player } = view;
  const steps = keySteps?.steps ?? [];
  const facts = keySteps?.facts ?? [];
  // Two steps can have the same event, so the cursor alone does not say which of them was clicked.
  const clicked = useKept('key step', -1);
  const lines = [...facts, ...steps];
  const chosen = lines.find((step, index) => index === clicked.value && step.at === player.cursor.value);
  const past = steps.filter(({ at }) => at <= player.cursor.value);
  const suspect = useKept<ShownSuspect | null>('suspect', null);
  const showStep = (step: PlacedStep): void => {
    [suspect.value, clicked.value] = [null, lines.indexOf(step)];
    goTo(view, step.at);
  };
  const coded = chosen ?? past.findLast(hasSource) ?? past.at(-1) ?? steps.find(hasSource);
  const current = chosen ?? past.at(-1);
  const list = useRef<HTMLOListElement>(null);
  /** The position at which the view has opened. The list shows its first step until the user moves away from there. */
  const openedAt = useRef<number | null>(null);
  useLayoutEffect(() => {
    const opening = openingStep(facts, steps);
    if (!opensAtCause || opening === undefined) return;
    const suspects = model.record.explanation?.suspects ?? [];
    const [first] = withoutGuesses(suspects);
    if (first === undefined || facts.some(hasSource)) showStep(opening);
    else suspect.value = goToSuspect(view, suspects.indexOf(first));
    openedAt.current = player.cursor.peek();
  }, [keySteps]);
  // A step that was just clicked stays under the pointer.
  useEffect(() => {
    const box = list.current!;
    // The observer also reports the first size. The list shrinks later, when the code of the step appears.
    const observer = new ResizeObserver(() => {
      if (openedAt.current === player.cursor.peek()) return;
      openedAt.current = null;
      if (lines[clicked.peek()]?.at !== player.cursor.peek()) revealLine(box, box.querySelector('[aria-current]'));
    });
    observer.observe(box);
    return () => observer.disconnect();
  }, [current]);
  return (
    <>
      <section class="panel key-steps" aria-label="Key steps" aria-busy={keySteps === null}>
        <header class="panel-head">
          <h2>{facts.length === 0 ? 'Key steps' : 'Steady state and key steps'}</h2>
          <button type="button" onClick={onCompare}>
            compare with a passing run
          </button>
        </header>
        {keySteps === null ? <p class="quiet">Tracing the violation back to its causes …</p> : null}
        <ol class="scroll-y" ref={list}>
          {facts.map((fact) => (
            <StoryLine key={fact.says} step={fact} isCurrent={fact === current} onShow={showStep}>
              <strong class="aspect">{fact.aspect}</strong>
            </StoryLine>
          ))}
          {steps.map((step, i) => (
            <StoryLine key={i} step={step} isCurrent={step === current} onShow={showStep}>
              <span class="step-number">{i + 1}</span>
              <time>{formatSeconds(model.timeOf(step.at))}</time>
            </StoryLine>
          ))}
        </ol>
        {keySteps === null ? null : <Footnote isTraced={keySteps.isTraced} />}
      </section>
      <Code steps={steps} coded={coded} clicked={suspect} />
    </>
  );
}

function Footnote({ isTraced }: Pick<KeySteps, 'isTraced'>): JSX.Element | null {
  const { explanation, sourceAdvice = 'export the repro and pass it to “splitbrain open”' } = useRun().model.record;
  if (!isTraced)
    return (
      <p class="footnote">
        This run could not be traced, so these are its last faults and the violation’s direct causes.
      </p>
    );
  if (explanation !== undefined) return null;
  return <p class="footnote">For the source lines, {sourceAdvice}.</p>;
}

/** A stall opens on the step that began to block it. Any step with code comes before one without. */
function openingStep(facts: readonly PlacedFact[], steps: readonly PlacedStep[]): PlacedStep | undefined {
  const causes = ['since', 'because'].flatMap((wanted) => facts.filter(({ aspect }) => aspect === wanted));
  const ranked = [...causes, ...facts, ...steps];
  return ranked.find(hasSource) ?? ranked[0];
}

interface StoryLineProps {
  readonly step: PlacedStep;
  readonly isCurrent: boolean;
  readonly onShow: (step: PlacedStep) => void;
  /** The line's label. */
  readonly children: ComponentChildren;
}

function StoryLine({ step, isCurrent, onShow, children }: StoryLineProps): JSX.Element {
  return (
    <li>
      <button
        type="button"
        class="story-line"
        aria-current={isCurrent ? 'step' : undefined}
        onClick={() => onShow(step)}
      >
        {children}
        <span class="grow">
          {legible(step.says)} <Location position={step.source?.statement ?? step.source} />
        </span>
      </button>
    </li>
  );
}

function goToSuspect(view: ViewContext, index: number): ShownSuspect {
  const { model, player } = view;
  const at = model.positionOf(model.record.explanation?.suspects?.[index]?.event ?? 0) ?? player.cursor.value;
  goTo(view, at);
  return { index, at };
}

function hasSource({ source }: PlacedStep): boolean {
  return source !== undefined;
}

interface CodeProps {
  readonly steps: readonly PlacedStep[];
  readonly coded: PlacedStep | undefined;
  readonly clicked: Signal<ShownSuspect | null>;
}

/** The code of a step or of a suspect, with a button for each suspect. */
function Code({ steps, coded, clicked }: CodeProps): JSX.Element | null {
  const view = useRun();
  const { model, player } = view;
  const suspects = model.record.explanation?.suspects ?? [];
  const showsGuesses = useKept('guesses', false);
  const listed = showsGuesses.value ? suspects : withoutGuesses(suspects);
  if (!steps.some(hasSource) && coded?.source === undefined && suspects.length === 0) return null;
  const shown = clicked.value?.at === player.cursor.value ? suspects[clicked.value.index] : undefined;
  return (
    <SourcePanel
      source={shown ? { handler: '', ...shown } : coded?.source}
      title={shown ? 'Suspect' : steps.includes(coded!) ? `Step ${steps.indexOf(coded!) + 1}` : 'Steady state'}
      reason={shown && legible(shown.says)}
    >
      <div class="suspects" role="group" aria-label="Suspects">
        {listed.length === 0 ? null : <strong>{showsGuesses.value ? 'Suspects and guesses' : 'Suspects'}</strong>}
        {listed.map((suspect, i) => (
          <button
            key={i}
            type="button"
            title={suspect.says}
            aria-pressed={suspect === shown}
            onClick={() => (clicked.value = goToSuspect(view, suspects.indexOf(suspect)))}
          >
            <Location position={suspect} />
          </button>
        ))}
        {listed.length === suspects.length ? null : (
          <button type="button" onClick={() => (showsGuesses.value = true)}>
            show guesses
          </button>
        )}
      </div>
      <DebugCommand at={shown || coded === undefined ? player.cursor.value : coded.at} />
    </SourcePanel>
  );
}

/** The file's name without its folders, which the source panel shows. */
function Location({ position }: { readonly position: SourcePosition | undefined }): JSX.Element | null {
  if (position === undefined) return null;
  const { file, line } = position;
  return (
    <code>
      {file.split(/[\\/]/).at(-1)}:{line}
    </code>
  );
}
