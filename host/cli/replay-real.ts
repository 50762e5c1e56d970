import { UsageError } from '../../base/errors.js';
import type { Settings } from '../../harness/index.js';
import { TextPieces } from '../input/files/text-pieces.js';
import { standardInput } from '../input/files/text-stream.js';
import { looksLikeRepro } from '../../analysis/diagnosis/repro/file-kind.js';
import { RunawayHandler } from '../workers/pool/executor.js';
import { replayOnRealProcesses } from '../programs/index.js';
import { realScreen } from '../../analysis/report/text/real-screen.js';
import type { CommandContext } from './context.js';
import { EXIT, type ExitCode } from './exit.js';

interface RealFlags {
  readonly set?: Settings;
  readonly runs: number;
  readonly trace?: string;
  readonly json?: boolean;
}

/** Runs `replay --real`. Processes are started from this thread, because a worker can be terminated at any time. */
export async function replayReal(file: string, flags: RealFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool, signal } = context;
  const { set: settings, runs, trace: traceFile } = flags;
  const pieces = file === '-' ? await standardInput() : new TextPieces(file);
  const [beginning = ''] = pieces;
  if (!looksLikeRepro(beginning))
    throw new UsageError('real', `--real needs a repro, but ${file} is not one`, 'fuzz and shrink write repros');
  const source = [...pieces];
  // The repro is simulated in this thread too, where nothing could stop an endless loop, so a worker tries it first.
  await pool
    .submit({ kind: 'replay', file, source, settings, colour: false, columns: terminal.columns })
    .catch((error: unknown) => {
      if (!(error instanceof RunawayHandler)) throw error;
      throw new UsageError('real', `--real cannot check a program that hangs: ${error.message}`);
    });
  const report = await replayOnRealProcesses({
    file,
    text: source.join(''),
    settings,
    runs,
    traceFile,
    signal,
    progress(attempts, done) {
      const failed = attempts.filter(({ outcome }) => outcome === 'same').length;
      terminal.progress(`real run ${attempts.length + 1} of ${runs}   ${Math.floor(done * 100)}%   ${failed} failed`);
    },
  });
  terminal.settle();
  terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : realScreen(report, terminal));
  return report.verdict === 'confirmed' ? EXIT.violation : EXIT.undecided;
}
