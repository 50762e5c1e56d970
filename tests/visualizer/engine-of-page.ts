import { compileFunction } from 'node:vm';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import { ownCodeLoaders } from '../../visualizer/live/own-scenario.js';

/** Returns the run of a page that the command has written. Its events stay packed. */
export function recordIn(html: string): Omit<PageRecord, 'events' | 'history'> {
  return JSON.parse(/<script[^>]*\bid="?run"?[^>]*>(\{.*?)<\/script>/s.exec(html)![1]!) as PageRecord;
}

/** Returns the engine that a page's worker has after it has loaded the script `PageRecord.own`. */
export function engineWith(own = ''): LiveEngine {
  const engine = new LiveEngine();
  const loaders = ownCodeLoaders(() => engine);
  Reflect.apply(compileFunction(own, Object.keys(loaders)), undefined, Object.values(loaders));
  return engine;
}
