import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Signal } from '@preact/signals';
import type { RunProblem } from '../source/run-reading.js';

/** An error that leaves the page as it is. Its button or Escape closes it. */
export function ErrorOverPage({ error }: { readonly error: Signal<RunProblem | null> }): JSX.Element | null {
  const close = (): void => void (error.value = null);
  useEffect(() => {
    const onKey = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') close();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [error]);
  if (error.value === null) return null;
  return (
    <div class="error-over-page" role="alert">
      <strong>{error.value.title}</strong>
      <button type="button" title="Close (Esc)" onClick={close}>
        close
      </button>
      <p>{error.value.detail}</p>
    </div>
  );
}
