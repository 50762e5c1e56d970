import { makeProgram } from '../../host/cli/main.js';
import { WorkerPool } from '../../host/workers/pool/pool.js';
import { terminalOf } from '../../host/cli/terminal.js';
import { withSettings } from '../../harness/index.js';
import { CAP_LESSON } from '../../host/input/files/page-for.js';
import { chooseScenario, type ScenarioUse } from '../../host/input/loading/choose-scenario.js';
import { catalogue, scenarioNamed } from '../../scenarios/index.js';
import { fencesOf, unfenced } from '../tidy/repository.js';

/** The commands whose argument is checked, and the way in which each chooses a scenario for a protocol's name. */
const SCENARIO_USES: Readonly<Record<string, ScenarioUse>> = { run: 'run', fuzz: 'fuzz', verify: 'fuzz', open: 'open' };

/** A command that appears in a document, with its location. */
export interface ShownCommand {
  readonly place: string;
  readonly words: readonly string[];
  /** True for inline code, where `splitbrain check` may only name the command and omit its arguments. */
  readonly named: boolean;
}

/** Finds every `splitbrain …` command in a document, in code blocks and in inline code. */
export function commandsShownIn(document: string, markdown: string): ShownCommand[] {
  const shown: ShownCommand[] = [];
  const add = (line: number, text: string, named: boolean): void => {
    for (const part of text.replace(/\s+#.*$/, '').split(/\s+&&\s+|\s+\|\s+/)) {
      const command = /^(?:\$ )?(?:npx )?splitbrain (.+)$/.exec(part.trim())?.[1];
      if (command !== undefined)
        shown.push({ place: `${document}:${line}`, words: command.match(/"[^"]*"|\S+/g) ?? [], named });
    }
  };
  for (const { info, line, text } of fencesOf(document, markdown)) {
    if (!['sh', 'console', ''].includes(info)) continue;
    text.split('\n').forEach((one, index) => add(line + index, one, false));
  }
  for (const [span, command] of unfenced(markdown).matchAll(/`([^`]+)`/g)) {
    const before = markdown.slice(0, markdown.indexOf(span));
    add(before.split('\n').length, command!.replaceAll(/\s+/g, ' '), true);
  }
  return shown;
}

/**
 * Parses a command with the real argument parser, without executing it. Returns an error for an unknown command,
 * option, scenario, bug or setting, or null. Upper-case words are placeholders (`run FILE`), and `N` is read as 1.
 */
export async function problemWith({ words, named }: ShownCommand): Promise<string | null> {
  if (words[0] === 'COMMAND' || words[0] === '…') return null;
  let printed = '';
  const stream = { write: (text: string) => void (printed += text) };
  const terminal = terminalOf({ stdout: stream, stderr: stream, env: {} });
  const pool = new WorkerPool();
  const program = await makeProgram({ terminal, pool, signal: new AbortController().signal }, () => undefined);
  let complaint: string | null = null;
  for (const command of program.commands) {
    const use = SCENARIO_USES[command.name()];
    command.action(async (target: unknown, flags: Flags) => {
      const isLesson = use === 'open' && target === CAP_LESSON;
      if (use !== undefined && !isLesson && typeof target === 'string')
        complaint = wrongName(await chooseScenario(target, use, flags.bug), flags);
    });
  }
  try {
    await program.parseAsync(
      words.filter((word) => word !== '…').map((word) => (word === 'N' ? '1' : word)),
      { from: 'user' },
    );
    return complaint;
  } catch (error) {
    if (words.includes('--help') || (named && /missing required argument|required option/.test(printed))) return null;
    return printed.trim() || (error as Error).message;
  } finally {
    await pool.close();
  }
}

interface Flags {
  readonly set?: Readonly<Record<string, string>>;
  readonly bug?: string;
}

/** File names and placeholders are not checked. */
function wrongName(target: string, { set = {}, bug }: Flags): string | null {
  if (target === '-' || /\.\w+$|[A-Z<]/.test(target)) return null;
  if (!target.endsWith('/generic') && !catalogue.some(({ name }) => name === target))
    return `unknown scenario ${target}`;
  const found = scenarioNamed(target);
  if (bug !== undefined && bug !== 'NAME' && bug !== 'none' && !(bug in found.protocol.bugs))
    return `${found.protocol.name} has no bug ${bug}`;
  try {
    // The reader's own protocol may have further options.
    if (found.kind === 'scenario' && set['protocol'] === undefined) withSettings(found, set);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
