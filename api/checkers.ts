/* What programs import as `splitbrain/checkers`: the room, and pictures of its verdicts. */

export * from '../checkers/index.js';
export { evidenceSvg } from '../report/html/evidence-svg.js';
