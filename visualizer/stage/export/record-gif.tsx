import { render } from 'preact';
import type { ViewContext } from '../../view/view-context.js';
import { styleRules } from '../../widgets/theme-switch.js';
import { goTo } from '../../playback/go-to.js';
import { lastInitialStart } from '../../playback/caption-stops.js';
import { comingLeaderFailure } from '../leader-failure.js';
import { GifWriter } from './gif-writer.js';
import { hiddenHost, newStage, rendered, Slide, SLIDE } from './slide.js';

const { width: WIDTH, height: HEIGHT } = SLIDE;
const FRAME_MS = 80;
/** The result stays for this long before the animation starts again. */
const RESULT_MS = 6_000;
/** A longer playback jumps to its result after this time. */
const SECONDS_MAX = 120;

/** Plays a run at automatic speed on a Stage outside the window, and records it in the current theme. */
export async function recordGif(
  shown: ViewContext,
  abort: AbortSignal,
  report: (status: string) => void,
): Promise<Blob> {
  const sequel = comingLeaderFailure(shown);
  const { record } = sequel !== null && shown.live !== null ? await shown.live.pairedRun(sequel) : shown.model;
  const frames = [...playback((await newStage(shown, record)).view)].length;
  const { view, stores } = await newStage(shown, record);
  const [gif, draw] = [new GifWriter(), rasterizer()];
  const host = hiddenHost();
  let [markup, durationMs] = ['', 0];
  try {
    for (const frame of playback(view)) {
      if (frame === 0) render(<Slide view={view} stores={stores} />, host);
      report(`Recording the animation: ${10 * Math.floor((10 * frame) / frames)}%`);
      await rendered();
      abort.throwIfAborted();
      const next = new XMLSerializer().serializeToString(host.firstChild!);
      if (frame > 0 && next !== markup) gif.add(await draw(markup), durationMs);
      [markup, durationMs] = [next, FRAME_MS + (next === markup ? durationMs : 0)];
    }
    gif.add(await draw(markup), RESULT_MS);
  } finally {
    render(null, host);
    host.remove();
  }
  const isCut = frames * FRAME_MS > 1_000 * SECONDS_MAX;
  report(isCut ? `Saved the first ${SECONDS_MAX} seconds of the animation, and its result.` : 'Saved the animation.');
  return gif.finish();
}

/** Moves the player through the run, and yields the number of each frame. */
function* playback(view: ViewContext): Generator<number> {
  const { model, player } = view;
  player.goTo(lastInitialStart(model));
  player.togglePlay();
  let frame = 0;
  while (player.playing.value && frame * FRAME_MS < 1_000 * SECONDS_MAX) {
    yield frame++;
    player.advance(FRAME_MS / 1_000);
  }
  if (player.playing.value) goTo(view, Infinity);
  yield frame;
}

/** Returns a function that draws XHTML with the page's styles. A canvas accepts HTML only inside an SVG image. */
function rasterizer(): (markup: string) => Promise<ImageData> {
  const context = new OffscreenCanvas(WIDTH, HEIGHT).getContext('2d', { willReadFrequently: true })!;
  const css = styleRules()
    .map(({ cssText }) => cssText)
    .join('');
  const size = `width="${WIDTH}" height="${HEIGHT}"`;
  const start = encodeURIComponent(`<svg xmlns="http://www.w3.org/2000/svg" ${size}><style><![CDATA[${css}]]></style>`);
  return async (markup) => {
    // XML allows neither control characters nor the half of an emoji that shortening a label can leave.
    const content = markup.replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ');
    const image = new Image();
    image.src = `data:image/svg+xml,${start}${encodeURIComponent(`<foreignObject ${size}>${content}</foreignObject></svg>`)}`;
    await image.decode();
    context.drawImage(image, 0, 0);
    return context.getImageData(0, 0, WIDTH, HEIGHT);
  };
}
