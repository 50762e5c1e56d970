import { channel } from 'node:diagnostics_channel';
import type { Settings } from '../../harness/index.js';
import { privateLeaves, terminalMask, type Mask } from './secret-settings.js';

/** Gets the settings with secrets that this thread applies. A worker passes them on to the thread that prints. */
export const secretActivity = channel('splitbrain:secrets');

const masks = new Map<string, Mask>();

/** Remembers the secrets in settings that come from a file or a test, so that no output repeats them. */
export function noteAppliedSettings(settings: Settings): void {
  const key = JSON.stringify(settings);
  if (masks.has(key) || privateLeaves(settings).length === 0) return;
  masks.set(key, terminalMask(settings));
  secretActivity.publish(settings);
}

export function withoutAppliedSecrets(text: string): string {
  return masks.values().reduce((masked, mask) => mask(masked), text);
}
