import { dirname, join, resolve, sep } from 'node:path';
import { changedFiles, DETAIL, fingerprint, pathOf, type FileReads } from '../input/loading/file-reads.js';
import { isScratchPath } from '../output/output-records.js';

/** The files that the runs of a scenario have read, for a command that outlives those runs. */
export class ReadFiles {
  private readonly prints: Record<string, string> = {};
  /** False until a worker has reported a file. It reports none for a repro, a trace or a script. */
  isRecorded = false;

  /** Workers do not report the `tsconfig.json` of a folder above the working directory, so this notes them. */
  constructor(target: string) {
    for (let folder = dirname(resolve(target)); folder !== dirname(folder); folder = dirname(folder)) {
      const config = join(folder, 'tsconfig.json');
      this.prints[config] = fingerprint(config, DETAIL.contents);
    }
  }

  /** Keeps the first fingerprint of each file, unless a later one only has more detail. */
  add(reads: FileReads): void {
    for (const [name, print] of Object.entries(reads)) {
      if (isScratchPath(name)) continue;
      const known = this.prints[name];
      if (known === undefined || print.startsWith(`${known} `)) this.prints[name] = print;
      this.isRecorded = true;
    }
  }

  /** Returns the absolute paths of the files that exist, except those of installed packages. */
  existing(): string[] {
    const paths = Object.entries(this.prints).flatMap(([name, print]) =>
      print.startsWith('file') ? pathOf(name) : [],
    );
    return paths.filter((path) => !path.split(sep).includes('node_modules'));
  }

  /** Returns the absolute paths of the files that are no longer as they were read. */
  changed(): string[] {
    return changedFiles(this.prints).map(pathOf);
  }
}
