export { loadScenario } from './loading/load.js';
