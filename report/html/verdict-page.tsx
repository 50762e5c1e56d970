import type { EvidenceData } from '../../checkers/report/evidence-data.js';
import { pageText } from './page.js';
import { MARKS } from './verdict-marks.js';
import style from './verdict-page.css?raw';
import { VerdictPicture } from './verdict-picture.js';

/**
 * A page that shows a verdict and the whole history behind it. On paper, and in a browser without scripts, a picture of what was found
 * stands in place of the history.
 *
 * @param program visualizer/verdict/, as the bundler packs it
 */
export function verdictPage(data: EvidenceData, program: string): string {
  return pageText({
    title: `${MARKS[data.verdict]} ${data.title}`,
    style,
    body: (
      <>
        <div id="app" />
        <figure class="picture">
          <VerdictPicture data={data} />
        </figure>
      </>
    ),
    program: { code: program, data },
  });
}
