import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { endingOf, readText } from '../../node/files/files.js';
import { pageHtml } from '../../node/files/page-html.js';
import { BUG_HELP, withPlantedBug } from '../bug-option.js';
import { portOption, seedOption, settingOption } from '../options.js';
import type { Settings } from '../../scenarios/index.js';

interface OpenFlags {
  readonly seed: string;
  readonly set?: Settings;
  readonly bug?: string;
  readonly bugNote?: string;
  readonly port: number;
}

const TRACES = new Set(['.jsonl', '.json', '.trace']);

export function addOpen(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('open')
    .summary('open a run in the visualizer')
    .description(
      'Serves the visualizer on localhost until you press Ctrl-C. Without an argument, it shows the scenario catalogue.',
    )
    .argument('[run]', 'a scenario (a name or a file), a trace (.jsonl), a repro (.json) or a lesson (.md)')
    .option('-s, --seed <seed>', 'seed, if the argument is a scenario', seedOption, '1')
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option('-p, --port <port>', 'port to listen on; 0 picks a free one', portOption, 0)
    .addHelpText(
      'after',
      `
Examples:
  splitbrain open raft/leader-crash --seed 42
  splitbrain open .splitbrain/raft-leader-crash-counts-votes-not-voters-7.json`,
    )
    .action(async (target: string | undefined, asked: OpenFlags) => {
      const flags = target === undefined ? asked : await withPlantedBug(target, asked);
      const { terminal } = context;
      const page = await pageFor(target, flags, context);
      const server = createServer((request, response) => {
        // Guard against DNS rebinding: a request for any other host name may come from a remote page.
        const host = (request.headers.host ?? '').replace(/:\d+$/, '');
        if (host !== '127.0.0.1' && host !== 'localhost') return response.writeHead(403).end();
        if (request.url !== '/') return response.writeHead(404).end();
        return response
          .writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' })
          .end(page());
      });
      await new Promise<void>((resolve, reject) => {
        server
          .once('error', (error) => reject(portProblem(error, flags.port)))
          .listen(flags.port, '127.0.0.1', resolve);
      });
      const { port } = server.address() as AddressInfo;
      terminal.out(`${target ?? 'the catalogue'} is at http://127.0.0.1:${port}/   (press Ctrl-C to stop)`);
      if (flags.bugNote !== undefined) terminal.out(flags.bugNote);
      await new Promise<void>((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
      server.close();
      server.closeAllConnections();
      done(EXIT.ok);
    });
}

function portProblem(error: Error, port: number): Error {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EADDRINUSE')
    return new UsageError('port', `port ${port} is in use`, 'omit --port to pick a free one');
  return code === 'EACCES'
    ? new UsageError('port', `no permission to listen on port ${port}`, 'use port 1024 or higher, or omit --port')
    : error;
}

/**
 * Returns a function that renders the page. A lesson is re-read on each call, so that a reload shows the author's
 * edits.
 */
async function pageFor(target: string | undefined, flags: OpenFlags, context: CommandContext): Promise<() => string> {
  if (target === undefined) return pageHtml;
  if (endingOf(target) !== '.md') {
    const html = await pageOf(target, flags, context);
    return () => html;
  }
  const { readLesson } = await import('../../teaching/reader/read-lesson.js');
  const { checkRuns } = await import('../../teaching/reader/check-runs.js');
  const { embedLesson } = await import('../../report/embed/embed-run.js');
  const text = (): string => readText(target);
  checkRuns(readLesson(text(), target), target);
  return () => embedLesson(pageHtml(), { file: basename(target), text: text() });
}

async function pageOf(target: string, flags: OpenFlags, { pool, terminal }: CommandContext): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-'));
  const htmlFile = join(folder, 'run.html');
  const shape = { htmlFile, colour: false, columns: 100 };
  try {
    terminal.progress(`running ${target}`);
    if (TRACES.has(endingOf(target))) await pool.run({ kind: 'replay', file: target, ...shape });
    else {
      const bug = flags.bug === undefined ? {} : { bug: flags.bug };
      await pool.run({ kind: 'run', target, settings: flags.set ?? {}, seed: flags.seed, ...bug, ...shape });
    }
    terminal.settle();
    if (!existsSync(htmlFile)) throw new UsageError('too-large', `cannot show ${target} in the visualizer`);
    return readFileSync(htmlFile, 'utf8');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
