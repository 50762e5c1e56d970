import { createHash, type Hash } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { FileStart } from '../../../analysis/failure-logs/table/table-reader.js';
import { textStream } from '../../input/files/text-stream.js';
import { relativePath } from '../../../base/node/native-paths.js';

/** The files given to `import`. Their checksums are computed while they are read, because one may be a pipe. */
export class InputFiles {
  private readonly checksums = new Map<string, Hash>();
  /** The stream of the first file, if its start has been read ahead. */
  private begun: AsyncIterable<string> | null = null;

  constructor(
    readonly names: readonly string[],
    private readonly needsChecksums: boolean,
  ) {}

  /** Returns the start of the first file, without consuming it. */
  async preview(): Promise<string> {
    const [text, start] = [this.stream(this.names[0]!), new FileStart()];
    for (let next = await text.next(); next.done !== true && !start.add(next.value);) next = await text.next();
    this.begun = (async function* (): AsyncGenerator<string, void> {
      yield* start.pieces.splice(0);
      yield* text;
    })();
    return start.preview();
  }

  open(file: string): AsyncIterable<string> {
    const text = this.begun ?? this.stream(file);
    this.begun = null;
    return text;
  }

  private stream(file: string): AsyncGenerator<string, void> {
    if (this.needsChecksums) this.checksums.set(file, createHash('sha256'));
    return textStream(file, { checksum: this.checksums.get(file) });
  }

  /** Identifies the files for a scenario that is written to `out`. Call it after they have been read. */
  sources(out: string): { path: string; sha256: string }[] {
    return [...this.checksums].map(([file, checksum]) => ({
      path: file === '-' ? file : relativePath(dirname(resolve(out)), resolve(file)),
      sha256: checksum.copy().digest('hex'),
    }));
  }
}
