import { UsageError } from '../../engine/errors.js';

/** Dots for each unit of the picture, as the page takes. */
const ZOOM = 2;
/** The library has no font for `sans-serif` unless it is given one. */
const SANS_SERIF = process.platform === 'linux' ? 'DejaVu Sans' : 'Arial';

/**
 * Draws an SVG picture in dots. The library for that has native code, and so is installed only by those who want it.
 *
 * @throws UsageError where it is not there
 */
export async function pngOf(svg: string): Promise<Uint8Array> {
  const { Resvg } = await import('@resvg/resvg-js').catch(() => {
    throw new UsageError(
      'no-png',
      'a PNG needs a package that is not installed',
      'npm install @resvg/resvg-js; or take --to svg',
    );
  });
  return new Resvg(svg, { fitTo: { mode: 'zoom', value: ZOOM }, font: { sansSerifFamily: SANS_SERIF } })
    .render()
    .asPng();
}
