/* What programs import as `splitbrain/scenarios`: the room, and the page of `measureCap`. */

export * from '../scenarios/index.js';
export { capPage } from '../report/html/cap-page.js';
