import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import { writeOutput } from '../../output/write-output.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { newDocumentFiles } from '../templates/new-document.js';
import { newGoFiles } from '../templates/new-go.js';
import { newGoLibraryFiles } from '../templates/new-go-library.js';
import { lessonToStart } from '../templates/new-lesson.js';
import { newLibraryFiles } from '../templates/new-library.js';
import { newPostgresFiles } from '../templates/new-postgres.js';
import { newProgramFiles } from '../templates/new-program.js';
import { newProtocolFiles } from '../templates/new-protocol.js';
import { joinPath } from '../../../base/node/native-paths.js';

const NAME = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;
const EXAMPLES = `
Example:
  splitbrain new my-register && splitbrain fuzz my-register/scenario.ts
  splitbrain new my-raft --from raft       a copy of a built-in protocol's source, to change one rule
  splitbrain new program my-service        an ordinary HTTP service with a bug to find, in my-service/
  splitbrain new program bank --postgres   two servers and PostgreSQL, with a lost update
  splitbrain new program ids --go          a Go node with a race between goroutines
  splitbrain new library my-raft           a consensus library and its adapter, with a bug to find
  splitbrain new library my-raft --go      the same in Go
  splitbrain new library notes --document  a replicated document and its adapter, with a bug to find
  splitbrain new lesson why-we-wait        a lesson for a class, in why-we-wait.md
  splitbrain new exercise election         a protocol for students to write, in election.ts
  splitbrain new exercise linearizable-store --go    the last lab, as a Go program`;

const PROGRAMS = {
  http: { files: newProgramFiles, main: 'server.js' },
  postgres: { files: newPostgresFiles, main: 'server.js' },
  go: { files: newGoFiles, main: 'main.go' },
} as const;

const LIBRARIES = {
  ts: { files: newLibraryFiles, main: 'raft.ts' },
  go: { files: newGoLibraryFiles, main: 'raft/raft.go' },
  document: { files: newDocumentFiles, main: 'replica.js' },
} as const;

interface ProgramTemplate {
  readonly files: (name: string) => Readonly<Record<string, string>>;
  /** The file with the bug. */
  readonly main: string;
}

/** The starter file of an exercise's program, by the flag that asks for it. */
const MAIN_FILES = { go: 'main.go', js: 'server.mjs' } as const;

type Language = keyof typeof MAIN_FILES;

type Flag = Language | 'postgres' | 'document';
type Terminal = CommandContext['terminal'];

/** The first arguments to which each flag applies. */
const FLAG_USES: Readonly<Record<Flag, readonly string[]>> = {
  postgres: ['program'],
  go: ['program', 'library', 'exercise'],
  js: ['exercise'],
  document: ['library'],
};

export function addNew(program: Command, { terminal }: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('new')
    .summary('create a protocol, a program, a lesson or an exercise from a template')
    .description('Creates a folder with a small working protocol, a scenario that injects faults into it, and a test.')
    .argument(
      '<name>',
      'name of the new folder, in lower case with hyphens (e.g. my-protocol); or `program`, `library`, `lesson` or `exercise`',
    )
    .argument('[what]', 'after `program`, `library` or `lesson`: its name; after `exercise`: a built-in exercise')
    .addOption(
      new Option('--from <protocol>', 'start from the source of a built-in protocol').conflicts(Object.keys(FLAG_USES)),
    )
    .option('--postgres', 'after `program`: a service that keeps its state in PostgreSQL')
    .addOption(
      new Option(
        '--go',
        "after `program`: a Go node that speaks Maelstrom's protocol; after `library` or `exercise`: code in Go",
      ).conflicts('postgres'),
    )
    .addOption(new Option('--js', 'after `exercise`: a program in JavaScript').conflicts(['go', 'postgres']))
    .addOption(
      new Option('--document', 'after `library`: a replicated document instead of Raft').conflicts([
        'go',
        'js',
        'postgres',
      ]),
    )
    .addHelpText('after', EXAMPLES)
    .action(async (name: string, what: string | undefined, { from, ...flags }: { readonly from?: string }) => {
      const [flag] = Object.keys(flags) as Flag[];
      await (from === undefined ? create(name, what, flag, terminal) : newFork(name, what, from, terminal));
      done(EXIT.ok);
    });
}

async function create(
  name: string,
  what: string | undefined,
  flag: Flag | undefined,
  terminal: Terminal,
): Promise<void> {
  if (flag !== undefined && !FLAG_USES[flag].includes(name)) {
    const uses = FLAG_USES[flag].map((use) => `\`new ${use}\``).join(', ');
    throw new UsageError('option', `--${flag} applies only to ${uses}`);
  }
  switch (name) {
    case 'exercise':
      return terminal.out(await newExercise(what, flag as Language | undefined));
    case 'program':
      return newProgram(what ?? 'my-program', PROGRAMS[(flag ?? 'http') as keyof typeof PROGRAMS], terminal);
    case 'library':
      return newProgram(what ?? 'my-library', LIBRARIES[(flag ?? 'ts') as keyof typeof LIBRARIES], terminal);
    case 'lesson':
      return newLesson(what ?? 'my-lesson', terminal);
    default:
      return newProtocol(name, what, terminal);
  }
}

function newProtocol(name: string, ignored: string | undefined, terminal: Terminal): void {
  checkName(name, name, 'a protocol');
  if (ignored !== undefined)
    terminal.err(
      `splitbrain: ignored ${JSON.stringify(ignored)}, because the first argument is the name of a protocol`,
    );
  writeFolder(name, newProtocolFiles(name), terminal);
  terminal.out(
    `\nNext:\n  npx splitbrain run ${name}/scenario.ts\n  npx splitbrain fuzz ${name}/scenario.ts --runs 200`,
  );
  terminal.out(
    `To see a failure, move the value from durable to volatile state in ${name}/protocol.ts and fuzz again.`,
  );
}

async function newFork(name: string, extra: string | undefined, from: string, terminal: Terminal): Promise<void> {
  if (extra !== undefined)
    throw new UsageError(
      'option',
      `--from takes one name, that of the new protocol, but got ${name} and ${extra}`,
      'e.g. splitbrain new my-raft --from raft',
    );
  checkName(name, name, 'a protocol');
  const { protocolNamed } = await import('../../../harness/built-in-protocols.js');
  const { folderNamed } = await import('../../../scenarios/folder-named.js');
  const { builtInScenario } = await import('../../input/loading/choose-scenario.js');
  const { newForkFiles } = await import('../templates/new-fork.js');
  const original = protocolNamed(folderNamed(from) ?? from).name;
  const files = Object.entries(newForkFiles({ name, original, scenario: await builtInScenario(original, 'fuzz') }));
  for (const [file, content] of files) writeOutput(joinPath(name, file), [content], { ifTaken: 'refuse' });
  terminal.out(`wrote ${files.length} files to ${name}/, a fork of ${original}; start with ${name}/README.md

Next, change a rule, and run the original's scenarios on your copy:
  npx splitbrain run ${await builtInScenario(original, 'run')} --set protocol=./${name}/protocol.ts
  npx splitbrain fuzz ${name}/scenario.ts`);
}

function newProgram(name: string, template: ProgramTemplate, terminal: Terminal): void {
  checkName(name, name, 'a program');
  const files = template.files(name);
  writeFolder(name, files, terminal);
  const scenario = Object.keys(files).find((file) => file.startsWith('scenario.'));
  const install = template === PROGRAMS.postgres ? `\n  npm install --prefix ${name}` : '';
  terminal.out(
    `\nNext, find, shrink and explain the bug in ${name}/${template.main}:${install}\n  npx splitbrain fuzz ${name}/${scenario}`,
  );
}

function newLesson(name: string, terminal: Terminal): void {
  const file = `${name}.md`;
  checkName(name, file, 'a lesson');
  writeOutput(file, [lessonToStart(name)], { ifTaken: 'refuse' });
  terminal.out(
    `wrote ${file}\n\nNext:\n  npx splitbrain open ${file}\nEdit the file and reload the page to see your changes.`,
  );
}

function writeFolder(name: string, files: Readonly<Record<string, string>>, terminal: Terminal): void {
  for (const [file, content] of Object.entries(files)) {
    writeOutput(joinPath(name, file), [content], { ifTaken: 'refuse' });
    terminal.out(`wrote ${joinPath(name, file)}`);
  }
}

/** Writes an exercise's handout and starter code: a file of handlers, or a folder with a program in `language`. */
async function newExercise(asked: string | undefined, language: Language | undefined): Promise<string> {
  const { findExercise } = await import('../../tasks/grade/find-exercise.js');
  const { name, task, start, program } = await findExercise(asked);
  if (language === undefined) {
    const file = `${name}.ts`;
    checkFree(file);
    writeOutput(file, [`/*\n${task}\n*/\n\n${start}`], { ifTaken: 'refuse' });
    return `wrote ${file}\n\nImplement the protocol, then see which goals it meets:\n  npx splitbrain grade ${file}`;
  }
  if (program === undefined)
    throw new UsageError(
      'option',
      `the exercise ${name} accepts no program`,
      `remove --${language}, or choose linearizable-store`,
    );
  checkFree(name);
  const main = MAIN_FILES[language];
  writeOutput(joinPath(name, main), [`/*\n${program.task}\n*/\n\n${program.starters[main]}`], { ifTaken: 'refuse' });
  if (language === 'go') writeOutput(joinPath(name, 'go.mod'), ['module store\n\ngo 1.25\n'], { ifTaken: 'refuse' });
  return `wrote ${joinPath(name, main)}\n\nWrite the program, then see which goals it meets:\n  npx splitbrain grade ${name}`;
}

function checkName(name: string, file: string, what: string): void {
  if (!NAME.test(name)) {
    throw new UsageError(
      'name',
      `${JSON.stringify(name)} is not a valid name for ${what}`,
      'use lower-case words separated by hyphens, e.g. my-protocol',
    );
  }
  checkFree(file);
}

function checkFree(file: string): void {
  if (existsSync(file)) throw new UsageError('exists', `${file} already exists`, 'choose another name, or remove it');
}
