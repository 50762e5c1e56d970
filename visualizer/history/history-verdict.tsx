import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { Alert } from '../widgets/controls.js';
import type { HistoryChoices } from '../live/dropped-history.js';
import { Brand } from '../widgets/brand.js';
import { saveFile } from '../widgets/save-file.js';
import { useKept } from '../widgets/use-kept.js';

export interface HistoryVerdictProps extends HistoryChoices {
  /** Checks the history and returns the HTML report that `check --html` would write. */
  readonly check: (model: string, level: string) => Promise<string>;
}

const UNCHOSEN = 'choose …';

type CheckResult = { readonly page: string } | { readonly problem: string };

/** Shows a dropped history file: selectors for the model and consistency level, and the check result. */
export function HistoryVerdict({ file, models, levels, check }: HistoryVerdictProps): JSX.Element {
  // If several models match, let the user choose. For example, `add` and `read` could be operations on a set or on a
  // counter, and the wrong model could reject a correct history.
  const offered = models.length > 1 ? [UNCHOSEN, ...models] : models;
  const model = useKept('model', offered[0] ?? '');
  const level = useKept('level', levels[0] ?? '');
  const result = useSignal<CheckResult | null>(null);
  useEffect(() => {
    document.title = `${file} · splitbrain`;
    let isWanted = true;
    result.value = null;
    if (model.value === UNCHOSEN) return;
    void check(model.value, level.value)
      .then(
        (page): CheckResult => ({ page }),
        (error: Error) => ({ problem: error.message }),
      )
      .then((found) => isWanted && (result.value = found));
    return () => void (isWanted = false);
  }, [model.value, level.value]);
  const found = result.value;
  return (
    <main class="history-verdict">
      <header>
        <Brand />
        <h1>{file}</h1>
        <Choice says="model" among={offered} chosen={model} />
        <Choice says="level" among={levels} chosen={level} />
        {found !== null && 'page' in found ? (
          <button type="button" onClick={() => saveFile(`${file}.html`, new Blob([found.page], { type: 'text/html' }))}>
            save report
          </button>
        ) : null}
      </header>
      {found === null ? (
        <p role="status">
          {model.value === UNCHOSEN ? 'Several models match these operations. Choose one.' : 'checking …'}
        </p>
      ) : 'page' in found ? (
        <Report page={found.page} />
      ) : (
        <Alert text={found.problem} />
      )}
    </main>
  );
}

/** A frame has its own events, and the browser would open a file that is dropped on it. */
const FORWARD_DROPS = `<script>
addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  event.preventDefault();
  parent.postMessage(event.dataTransfer.files[0], '*');
});
</script>`;

function Report({ page }: { readonly page: string }): JSX.Element {
  const frame = useRef<HTMLIFrameElement>(null);
  useEffect(() => {
    const dropOnPage = ({ source, data }: MessageEvent): void => {
      if (source !== frame.current?.contentWindow || !(data instanceof File)) return;
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(data);
      dispatchEvent(new DragEvent('drop', { dataTransfer }));
    };
    addEventListener('message', dropOnPage);
    return () => removeEventListener('message', dropOnPage);
  }, []);
  return <iframe ref={frame} title="Check result" sandbox="allow-scripts" srcdoc={page + FORWARD_DROPS} />;
}

interface ChoiceProps {
  readonly says: string;
  readonly among: readonly string[];
  readonly chosen: { value: string };
}

function Choice({ says, among, chosen }: ChoiceProps): JSX.Element | null {
  if (among.length === 0) return null;
  return (
    <label>
      {says}{' '}
      <select value={chosen.value} onChange={({ currentTarget }) => (chosen.value = currentTarget.value)}>
        {among.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}
