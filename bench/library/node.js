import { startStore } from './store.js';

startStore(globalThis.splitbrain, Number(process.env.TIMEOUT_MS));
