import type { RunRecord } from '../../engine/index.js';

/** Starts a browser download. */
export function saveFile(name: string, content: Blob): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Returns a file name made of the scenario and the seed. The start of the digest tells branches and settings apart. */
export function nameOfRun({ header, footer }: RunRecord, extension: string): string {
  const parts = [header.scenario, header.seed, footer.digest.slice(0, 6)].filter((part) => part !== '');
  return `${parts.join('-').replaceAll(/[^\w.-]+/g, '-')}.${extension}`;
}
