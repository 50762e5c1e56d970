import { existsSync } from 'node:fs';
import type { Terminal } from '../../analysis/report/text/terminal.js';
import { pageFor, type PageOptions } from '../input/files/page-for.js';
import type { Executor } from '../workers/pool/executor.js';
import { WorkerPool } from '../workers/pool/pool.js';
import { ReadFiles } from './read-files.js';

interface BuiltPage {
  readonly render: () => string;
  readonly files: ReadFiles;
}

/**
 * Builds the page of `open`. The returned function builds it again if a file that its run has read may have changed.
 *
 * @throws UsageError if the target is invalid; so does the returned function, after an edit
 */
export async function currentPage(
  target: string | undefined,
  options: PageOptions,
  pool: Executor,
  terminal: Terminal,
): Promise<() => Promise<string>> {
  if (target === undefined || (!existsSync(target) && options.set === undefined)) {
    const render = await pageFor(target, options, pool);
    return async () => render();
  }
  const rebuild = async (): Promise<BuiltPage> => {
    // A worker keeps the modules that it has loaded.
    const fresh = new WorkerPool({ onLog: (text) => terminal.err(text.replace(/\n$/, '')) });
    try {
      return await build(target, options, fresh);
    } finally {
      await fresh.close();
    }
  };
  const isCurrent = ({ files }: BuiltPage): boolean => files.isRecorded && files.changed().length === 0;
  let latest = Promise.resolve(await build(target, options, pool));
  return async () => {
    latest = latest.then((page) => (isCurrent(page) ? page : rebuild()), rebuild);
    return (await latest).render();
  };
}

async function build(target: string, options: PageOptions, pool: Executor): Promise<BuiltPage> {
  const files = new ReadFiles(target);
  const recording: Executor = {
    concurrency: pool.concurrency,
    submit: (job, given) => pool.submit(job, { ...given, onReads: (reads) => files.add(reads) }),
  };
  return { render: await pageFor(target, options, recording), files };
}
