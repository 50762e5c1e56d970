/**
 * `splitbrain/scenarios`: define and run scenarios, and look up the ones in the catalogue.
 *
 * @module splitbrain/scenarios
 */

export * from '../../harness/index.js';
export * from '../../scenarios/index.js';
export { capPage } from '../../analysis/report/html/pages/cap-page.js';
