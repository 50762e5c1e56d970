export { catalogue, scenarioNamed } from './catalogue.js';
export { measureCap, type CapReport, type CutReport } from './cap/cap.js';
export { capStores, type CapStore } from './cap/store.js';
export type { Answered, Availability } from './cap/availability.js';
