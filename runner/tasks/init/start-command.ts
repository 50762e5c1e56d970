import { basename, posix } from 'node:path';
import { shellWord } from '../../../report/reproduce.js';
import { goCommands } from './go-commands.js';
import type { Project } from './project.js';

const START_SCRIPTS = [
  'start:prod',
  'start:production',
  'start',
  'start:server',
  'start-server',
  'serve',
  'server',
  'prod',
  'dev',
  'start:dev',
];
const MAIN_FILES = ['', 'src/'].flatMap((folder) =>
  ['server', 'app', 'index', 'main'].flatMap((name) =>
    ['js', 'mjs', 'cjs', 'ts'].map((end) => `${folder}${name}.${end}`),
  ),
);
/** Tools that build, supervise or need a native executable. A simulation needs the server itself. */
const WRAPPER =
  /\b(pm2|forever|concurrently|turbo|lerna|nx|docker|tsc|prisma (migrate|generate|db)|drizzle-kit|nest (start|build)|next build|npm .* -w|next dev|vite|workspaces?|filter)\b/;
const SCRIPT_CALL = /\b(?:npm|pnpm|yarn)\s+(?:run(?:-script)?\s+)?([\w:.-]+)/g;
const BUILT_FILE = /(?:^|\s)["']?(?:\.\/)?((?:dist|build|out|lib|\.output|\.next)(?:\/[\w./-]*)?)(?=["'\s]|$)/;

export interface Start {
  readonly command: string;
  /** The product of a build that the command needs, if it does not exist. */
  readonly unbuilt?: string;
  /** A command that runs the sources in its place. */
  readonly fromSource?: string;
  /** Set for a Go module: its other commands. */
  readonly otherGoCommands?: readonly string[];
}

export function runScript(name: string): string {
  return name === 'start' ? 'npm start' : `npm run ${shellWord(name)}`;
}

/** Lists the scripts of `package.json` that a command line calls. */
export function scriptsIn({ manifest }: Project, line: string): string[] {
  return [...line.matchAll(SCRIPT_CALL)]
    .map(([, name]) => name!)
    .filter((name) => Object.hasOwn(manifest.scripts, name));
}

/** Returns a command line, followed by those of all the scripts that it runs. */
export function withScripts(project: Project, line: string): string {
  const { scripts } = project.manifest;
  const lines = new Set([line]);
  for (const one of lines)
    for (const name of scriptsIn(project, one)) lines.add(scripts[`pre${name}`] ?? '').add(scripts[name]!);
  return [...lines].join('\n');
}

/** A Go module often has a `package.json` for its front end, so that needs a start script to take precedence. */
export function findStart(project: Project): Start | undefined {
  const node = project.has('package.json') ? nodeStart(project) : undefined;
  if (project.goMod === '' || /^npm (run )?start/.test(node?.command ?? '')) return node;
  const [command, ...otherGoCommands] = goCommands(project);
  return command === undefined ? node : { command, otherGoCommands };
}

function nodeStart(project: Project): Start | undefined {
  const { scripts, main, bin } = project.manifest;
  const commands = START_SCRIPTS.filter((name) => name in scripts).flatMap((name) => [
    runScript(name),
    // The server of `tsc && node dist/main` can run by itself.
    ...(scripts[name]!.match(/(?<=^|&& )(\w+=\S+ )*(node|next start)\b[^&]*$/g) ?? []),
  ]);
  const plain = commands.find((command) => !WRAPPER.test(withScripts(project, command)));
  const wrapped = commands.flatMap(
    (command) => withScripts(project, command).match(/[\w./-]+(?<!config)\.[cm]?[jt]s\b/g) ?? [],
  );
  const files = [...wrapped, ...(typeof bin === 'string' ? [bin] : Object.values(bin)), main, ...MAIN_FILES];
  const file = files.find((one) => one !== '' && (project.has(one) || BUILT_FILE.test(one)));
  const command = plain ?? (file === undefined ? onlyExecutable(project) : runFile(file));
  if (command === undefined) return undefined;
  const text = plain === undefined ? (file ?? '') : withScripts(project, plain).replace(SCRIPT_CALL, '');
  const built = /\bnext start\b/.test(text) ? '.next/BUILD_ID' : BUILT_FILE.exec(text)?.[1];
  if (built === undefined || project.has(built) || project.has(`${built}.js`)) return { command };
  const stem = built.replace(/^[^/]+\/?|\.[cm]?js$/g, '') || 'index';
  const source = [`src/${stem}.ts`, `${stem}.ts`, `src/${stem}.js`].find((one) => project.has(one));
  return { command, unbuilt: built, ...(source !== undefined && { fromSource: runFile(source) }) };
}

function runFile(file: string): string {
  return shellWord(posix.join('..', file));
}

/** A project without code of its own may exist only to install a server. */
function onlyExecutable(project: Project): string | undefined {
  const names = Object.keys(project.manifest.dependencies).flatMap((name) => {
    const bin = project.installed(name)?.manifest.bin ?? {};
    return typeof bin === 'string' ? [basename(name)] : Object.keys(bin).slice(0, 1);
  });
  return names.length === 1 && project.workspaces().length === 0 ? shellWord(names[0]!) : undefined;
}
