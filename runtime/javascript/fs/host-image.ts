import { posix } from 'node:path';
import type { BaseImage } from '../../system/fs/inodes.js';
import { processObject } from '../globals/process-globals.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

/** Adds the system files that programs commonly open to an image. Node's executable is empty. */
export function hostImage(base: BaseImage, process: SimulatedProcess): BaseImage {
  const hostName = process.host.name;
  const files = new Map([
    [process.local(processObject).execPath, ''],
    ['/etc/hostname', `${hostName}\n`],
    ['/proc/sys/kernel/hostname', `${hostName}\n`],
  ]);
  const namesIn = (directory: string): string[] =>
    [...files.keys()]
      .filter((path) => path.startsWith(posix.join(directory, '/')))
      .map((path) => posix.relative(directory, path).split('/')[0]!);
  return {
    find(path) {
      const text = files.get(path);
      if (text !== undefined) return { kind: 'file', size: Buffer.byteLength(text), load: () => Buffer.from(text) };
      return base.find(path) ?? (namesIn(path).length > 0 ? { kind: 'system directory' } : undefined);
    },
    aliasOf: (path) => base.aliasOf(path),
    list: (path) => [...base.list(path), ...namesIn(path)],
  };
}
