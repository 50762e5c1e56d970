import type { MaelstromOptions } from './options.js';
import type { LogFlags } from './trace-log.js';

/** One run of the `maelstrom` command. */
export interface MaelstromTest {
  readonly options: MaelstromOptions;
  readonly seed: string;
  /** The command line that repeats the run. */
  readonly reproduce: string;
  readonly log: LogFlags;
  readonly outputs: {
    readonly traceFile?: string;
    readonly historyFile?: string;
    readonly htmlFile?: string;
    readonly colour: boolean;
    readonly columns: number;
  };
}
