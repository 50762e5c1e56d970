import type { ComponentChildren, JSX } from 'preact';
import { useSignal } from '@preact/signals';

interface CopyableProps {
  readonly label: string;
  /** The words that follow "Copy the" in the button's accessible name. */
  readonly name: string;
  readonly text: string;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

/** A labelled line of code, with a button to copy it. */
export function Copyable(props: CopyableProps): JSX.Element {
  const copied = useSignal(false);
  const copy = async (): Promise<void> => {
    await copyText(props.text);
    copied.value = true;
    setTimeout(() => (copied.value = false), 1_500);
  };
  return (
    <div class="copyable">
      <span class="copy-label">{props.label}</span>
      <code title={props.text}>{props.text}</code>
      {props.children}
      <button type="button" aria-label={`Copy the ${props.name}`} onClick={() => void copy()}>
        {copied.value ? 'copied' : 'copy'}
      </button>
    </div>
  );
}

/**
 * Copies text to the clipboard. Falls back to `execCommand`, because some browsers block the Clipboard API on `file:`
 * pages.
 */
export async function copyText(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const focused = document.activeElement;
    const field = document.createElement('textarea');
    field.value = text;
    document.body.append(field);
    field.select();
    document.execCommand('copy');
    field.remove();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  }
}
