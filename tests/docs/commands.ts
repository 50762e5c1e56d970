import { makeProgram } from '../../cli/main.js';
import { Pool } from '../../node/pool/pool.js';
import { terminalOf } from '../../node/terminal.js';
import { catalogue, scenarioNamed, withSettings } from '../../scenarios/index.js';
import { fencesOf, unfenced } from '../tidy/repository.js';

/** A command that a page shows, and where. */
export interface ShownCommand {
  readonly place: string;
  readonly words: readonly string[];
  /** Between the backticks of a sentence, where `splitbrain check` is a name and no line to type. */
  readonly named: boolean;
}

/** Every `splitbrain …` of a page: in its blocks, and between the backticks of its sentences. */
export function commandsShownIn(document: string, markdown: string): ShownCommand[] {
  const shown: ShownCommand[] = [];
  const add = (line: number, text: string, named: boolean): void => {
    for (const part of text.replace(/\s+#.*$/, '').split(/\s+&&\s+|\s+\|\s+/)) {
      const command = /^(?:\$ )?(?:npx )?splitbrain (.+)$/.exec(part.trim())?.[1];
      if (command !== undefined)
        shown.push({ place: `${document}:${line}`, words: command.trim().split(/\s+/), named });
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
 * What the real command has against it, or null: an unknown verb, option, scenario, bug or setting. Nothing is executed. Words in
 * capitals stand for something else (`run FILE`), numbers among them for 1.
 */
export async function complaintAbout({ words, named }: ShownCommand): Promise<string | null> {
  if (words[0] === 'COMMAND' || words[0] === '…') return null;
  let told = '';
  const stream = { write: (text: string) => void (told += text) };
  const terminal = terminalOf({ stdout: stream, stderr: stream, env: {} });
  const pool = new Pool();
  const program = await makeProgram({ terminal, pool, interrupted: () => false }, () => undefined);
  let complaint: string | null = null;
  for (const command of program.commands) {
    command.action((target: unknown, flags: Flags) => {
      const runs = ['run', 'fuzz', 'verify', 'open'].includes(command.name());
      if (runs && typeof target === 'string') complaint = wrongName(target, flags);
    });
  }
  try {
    await program.parseAsync(
      words.filter((word) => word !== '…').map((word) => (word === 'N' ? '1' : word)),
      { from: 'user' },
    );
    return complaint;
  } catch (error) {
    if (words.includes('--help') || (named && told.includes('missing required argument'))) return null;
    return told.trim() || (error as Error).message;
  } finally {
    await pool.close();
  }
}

interface Flags {
  readonly set?: Readonly<Record<string, string>>;
  readonly bug?: string;
}

/** Files are the reader's own, and placeholders stand for any name. */
function wrongName(target: string, { set = {}, bug }: Flags): string | null {
  if (target === '-' || /\.\w+$|[A-Z<]/.test(target)) return null;
  if (!catalogue.some(({ name }) => name === target)) return `there is no scenario ${target}`;
  const found = scenarioNamed(target);
  if (bug !== undefined && bug !== 'NAME' && bug !== 'none' && !(bug in found.protocol.bugs))
    return `${found.protocol.name} has no bug ${bug}`;
  try {
    if (found.kind === 'scenario') withSettings(found, set);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
