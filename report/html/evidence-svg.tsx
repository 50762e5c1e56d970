import type { EvidenceData } from '../../checkers/report/evidence-data.js';
import { pictureText } from './picture.js';
import { VerdictPicture } from './verdict-picture.js';

/**
 * A picture of what was found, to be put into a paper or a report: for every finding the operations that show it as bars over time, the
 * one that fits nowhere marked, and the arrows of its circle. Where nothing was found, all operations (of many, the first 200).
 */
export function evidenceSvg(data: EvidenceData): string {
  return pictureText(<VerdictPicture data={data} />);
}
