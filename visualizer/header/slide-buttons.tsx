import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { nameOfRun, saveFile } from '../app/save-file.js';
import { useRun } from '../app/view-context.js';
import { writeAddress } from '../source/address.js';
import { copyText } from './run-identity.js';

const STATUS_MS = 6_000;

/** The buttons that put a run on a slide, as an animated GIF or as a live `iframe`. */
export function SlideButtons(): JSX.Element {
  const view = useRun();
  const { model, player } = view;
  const { header, repro } = model.record;
  const status = useSignal('');
  const recording = useSignal<AbortController | null>(null);
  useEffect(() => () => recording.value?.abort(), []);
  useEffect(() => {
    const timer = setTimeout(() => (status.value = ''), STATUS_MS);
    return () => clearTimeout(timer);
  }, [status.value]);
  const saveGif = async (): Promise<void> => {
    if (recording.value !== null) return recording.value.abort();
    const { signal } = (recording.value = new AbortController());
    player.playing.value = false;
    try {
      const { recordGif } = await import('../stage/export/record-gif.js');
      saveFile(nameOfRun(header, 'gif'), await recordGif(view, signal, (text) => (status.value = text)));
    } catch (error) {
      status.value = signal.aborted ? '' : `The animation cannot be recorded: ${String(error)}`;
    }
    recording.value = null;
  };
  const copyFrame = async (): Promise<void> => {
    await copyText(frameMarkup(repro!, header.scenario));
    const isLocal = ['', 'localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
    status.value = `Copied the iframe.${isLocal ? ' Its address works only on this computer.' : ''}`;
  };
  return (
    <div class="slide-buttons">
      <button type="button" title="Save this run as an animation for slides" onClick={() => void saveGif()}>
        {recording.value === null ? 'Save GIF' : 'Cancel'}
      </button>
      {repro === undefined ? null : (
        <button type="button" title="Copy the HTML that embeds this run" onClick={() => void copyFrame()}>
          Copy iframe
        </button>
      )}
      <p aria-live="polite">{status.value || null}</p>
    </div>
  );
}

function frameMarkup(repro: string, title: string): string {
  const src = `${location.href.replace(/[?#].*/, '')}${writeAddress({ repro, view: { view: 'stage' } })}&embed=1`;
  return Object.assign(document.createElement('iframe'), { src, title, width: '960', height: '540' }).outerHTML;
}
