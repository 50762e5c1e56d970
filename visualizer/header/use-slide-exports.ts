import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { nameOfRun, saveFile } from '../widgets/save-file.js';
import { useRun } from '../view/view-context.js';
import { writeAddress, type AddressedView } from '../source/address.js';
import { copyText } from '../widgets/copyable.js';
import { pngOf } from '../widgets/svg-image.js';
import { linkedView, positionOf } from '../view/view-address.js';
import { openingStop } from '../playback/caption-stops.js';

const STATUS_MS = 6_000;

export interface SlideExports {
  /** The progress or the result of the latest export, or an empty string. */
  readonly status: string;
  /** Cancels the GIF that is being recorded. */
  readonly recording: AbortController | null;
  readonly saveGif: () => Promise<void>;
  /** Saves the Stage, or only its table, at the current position. */
  readonly saveStill: (content: 'stage' | 'table', format: 'svg' | 'png') => Promise<void>;
  readonly copyFrame: () => Promise<void>;
  readonly copyLink: () => Promise<void>;
}

/** The exports that put a run on a slide, as a picture, as an animated GIF or as a live `iframe`. */
export function useSlideExports(): SlideExports {
  const view = useRun();
  const { model, player } = view;
  const { header, repro } = model.record;
  const status = useSignal('');
  const recording = useSignal<AbortController | null>(null);
  useEffect(() => () => recording.value?.abort(), []);
  useEffect(() => {
    if (recording.value !== null) return;
    const timer = setTimeout(() => (status.value = ''), STATUS_MS);
    return () => clearTimeout(timer);
  }, [status.value, recording.value]);
  const saveGif = async (): Promise<void> => {
    const { signal } = (recording.value = new AbortController());
    player.playing.value = false;
    try {
      const { recordGif } = await import('../stage/export/record-gif.js');
      saveFile(nameOfRun(model.record, 'gif'), await recordGif(view, signal, (text) => (status.value = text)));
    } catch (error) {
      status.value = signal.aborted ? '' : `The animation cannot be recorded: ${String(error)}`;
    }
    recording.value = null;
  };
  const saveStill: SlideExports['saveStill'] = async (content, format) => {
    try {
      const { stillOf } = await import('../stage/export/still.js');
      const { svg } = await stillOf(view, content);
      const file = format === 'png' ? await pngOf(svg) : new Blob([svg], { type: 'image/svg+xml' });
      saveFile(nameOfRun(model.record, `${content}.${format}`), file);
    } catch (error) {
      status.value = `The picture cannot be saved: ${String(error)}`;
    }
  };
  const copy = async (what: string, text: string): Promise<void> => {
    await copyText(text);
    const isLocal = ['', 'localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
    status.value = `Copied the ${what}.${isLocal ? ' Its address works only on this computer.' : ''}`;
  };
  const linkTo = (shown: AddressedView): string =>
    location.href.replace(/[?#].*/, '') + writeAddress({ repro: repro!, view: shown });
  const copyFrame = (): Promise<void> => {
    // A frame that is copied during playback, or before its first stop, plays from the start.
    const isPlaced = !player.playing.value && player.now.value > openingStop(model).time;
    const src = `${linkTo({ view: 'stage', ...(isPlaced && positionOf(model, player)) })}&embed=1`;
    const attributes = { src, title: header.scenario, width: '960', height: '540' };
    return copy('iframe', Object.assign(document.createElement('iframe'), attributes).outerHTML);
  };
  const copyLink = (): Promise<void> => copy('link', linkTo(linkedView(view)));
  return { status: status.value, recording: recording.value, saveGif, saveStill, copyFrame, copyLink };
}
