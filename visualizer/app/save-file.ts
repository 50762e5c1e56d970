import type { TraceHeader } from '../../engine/index.js';

/** Lets the browser save a file. */
export function saveFile(name: string, content: Blob): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** The name of a file of a run. */
export function nameOfRun({ scenario, seed }: TraceHeader, ending: string): string {
  return `${`${scenario}-${seed}`.replaceAll(/[^\w.-]+/g, '-')}.${ending}`;
}
