import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import type { PageOptions } from '../../input/files/page-for.js';
import { builtSite, HTML_TYPE, type ServedFile } from '../../input/files/site-files.js';
import { withPlantedBug } from '../../input/loading/planted-bug.js';
import { chosenScenario } from '../chosen-scenario.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { BUG_HELP, portOption, seedOption, settingOption } from '../options.js';

interface OpenFlags extends PageOptions {
  readonly bugNote?: string;
  readonly port?: number;
}

/**
 * A browser keeps a page's work by host and port, so a restarted command must listen where the last one did. If another
 * command has this port, the next free one is taken.
 */
const USUAL_PORT = 7717;
const PORTS_TRIED = 20;

export function addOpen(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('open')
    .summary('open a run in the visualizer')
    .description(
      'Serves the visualizer on localhost until you press Ctrl-C. Without an argument, it shows the site if ' +
        '`npm run site` has built it, and otherwise the scenario catalogue.',
    )
    .argument(
      '[run]',
      'a protocol, a scenario (a name, a file or its folder), a trace (.jsonl), a repro (.json), a script (.txt), a lesson (.md), an exercise (.ts) or `cap`',
    )
    .option('-s, --seed <seed>', 'seed, if the argument is a scenario', seedOption, '1')
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option(
      '-p, --port <port>',
      `port to listen on; 0 picks any free one (default: the first free one from ${USUAL_PORT})`,
      portOption,
    )
    .addHelpText(
      'after',
      `
Examples:
  splitbrain open cap
  splitbrain open 2pc
  splitbrain open raft/leader-crash --seed 42
  splitbrain open .splitbrain/raft-leader-crash-counts-votes-not-voters-7.json`,
    )
    .action(async (name: string | undefined, asked: OpenFlags) => {
      const { terminal } = context;
      const { CAP_LESSON } = await import('../../input/files/page-for.js');
      const { currentPage } = await import('../current-page.js');
      const target =
        name === undefined || name === CAP_LESSON ? name : await chosenScenario(name, 'open', asked.bug, terminal);
      const flags = target === undefined ? asked : await withPlantedBug(target, asked);
      if (target !== undefined) terminal.progress(`loading ${target}`);
      const onNote = (note: string): void => terminal.err(`note: ${note}`);
      const page = await currentPage(target, { ...flags, onNote }, context.pool, terminal);
      const site = target === undefined ? builtSite() : null;
      if (site?.isStale) onNote('the site is older than the visualizer; run `npm run site` to update its pages');
      const fileAt = async (path: string): Promise<ServedFile | undefined> => {
        if (site !== null) return site.fileAt(path);
        return path === '/' ? { type: HTML_TYPE, body: await page() } : undefined;
      };
      const server = createServer((request, response) => void respond(request, response, fileAt));
      const port = await (flags.port === undefined ? listenOnUsualPort(server, onNote) : listen(server, flags.port));
      const subject = target ?? (site === null ? 'the catalogue' : 'the site');
      terminal.out(`${subject} is at http://127.0.0.1:${port}/   (press Ctrl-C to stop)`);
      if (flags.bugNote !== undefined) terminal.out(flags.bugNote);
      await new Promise<void>((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
      server.close();
      server.closeAllConnections();
      done(EXIT.ok);
    });
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  fileAt: (path: string) => Promise<ServedFile | undefined>,
): Promise<unknown> {
  // Guard against DNS rebinding: a request for any other host name may come from a remote page.
  const host = (request.headers.host ?? '').replace(/:\d+$/, '');
  if (host !== '127.0.0.1' && host !== 'localhost') return response.writeHead(403).end();
  try {
    const file = await fileAt(request.url!.split('?')[0]!);
    if (file === undefined) return response.writeHead(404).end();
    return response.writeHead(200, { 'content-type': file.type, 'cache-control': 'no-store' }).end(file.body);
  } catch (error) {
    // An edit has broken the code, and the next one may repair it.
    const headers = { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' };
    const hint = error instanceof UsageError ? (error.hint ?? '') : '';
    return response.writeHead(500, headers).end(`${(error as Error).message}\n${hint}`);
  }
}

/** Returns the port on which the server listens. */
async function listen(server: Server, port: number): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: Error) => {
    throw portProblem(error, port);
  });
  return (server.address() as AddressInfo).port;
}

async function listenOnUsualPort(server: Server, onNote: (note: string) => void): Promise<number> {
  let port: number | undefined;
  for (let offset = 0; port === undefined && offset < PORTS_TRIED; offset++)
    port = await listen(server, USUAL_PORT + offset).catch(() => undefined);
  if (port !== USUAL_PORT)
    onNote(`port ${USUAL_PORT} is in use; the browser keeps the code of exercises separately for each port`);
  return port ?? listen(server, 0);
}

function portProblem(error: Error, port: number): Error {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EADDRINUSE') return new UsageError('port', `port ${port} is in use`, 'omit --port to pick a free one');
  return code === 'EACCES'
    ? new UsageError('port', `no permission to listen on port ${port}`, 'use port 1024 or higher, or omit --port')
    : error;
}
