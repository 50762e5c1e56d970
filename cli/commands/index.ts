import type { Command } from 'commander';
import type { CommandContext } from '../context.js';
import type { ExitCode } from '../exit.js';

type AddCommand = (program: Command, context: CommandContext, done: (code: ExitCode) => void) => void;

/** The commands, in the order that `--help` lists them. */
const COMMANDS: Readonly<Record<string, () => Promise<AddCommand>>> = {
  list: async () => (await import('./list.js')).addList,
  run: async () => (await import('./run.js')).addRun,
  replay: async () => (await import('./replay.js')).addReplay,
  check: async () => (await import('./check.js')).addCheck,
  fuzz: async () => (await import('./fuzz.js')).addFuzz,
  explore: async () => (await import('./explore.js')).addExplore,
  merge: async () => (await import('./merge.js')).addMerge,
  worker: async () => (await import('./worker.js')).addWorker,
  shrink: async () => (await import('./shrink.js')).addShrink,
  explain: async () => (await import('./explain.js')).addExplain,
  script: async () => (await import('./script.js')).addScript,
  follow: async () => (await import('./follow.js')).addFollow,
  verify: async () => (await import('./verify.js')).addVerify,
  maelstrom: async () => (await import('./maelstrom.js')).addMaelstrom,
  mutate: async () => (await import('./mutate.js')).addMutate,
  cap: async () => (await import('./cap.js')).addCap,
  zoo: async () => (await import('./zoo.js')).addZoo,
  grade: async () => (await import('./grade.js')).addGrade,
  open: async () => (await import('./open.js')).addOpen,
  import: async () => (await import('./import.js')).addImport,
  study: async () => (await import('./study.js')).addStudy,
  capacity: async () => (await import('./capacity.js')).addCapacity,
  export: async () => (await import('./export.js')).addExport,
  init: async () => (await import('./init.js')).addInit,
  new: async () => (await import('./new.js')).addNew,
};

/**
 * Loads only the named command. If `verb` is not a command name, all commands are loaded, so that `--help` can list
 * them and a typo can get a suggestion.
 */
export function commandsFor(verb: string): Promise<AddCommand[]> {
  const needed = Object.hasOwn(COMMANDS, verb) ? [COMMANDS[verb]!] : Object.values(COMMANDS);
  return Promise.all(needed.map((load) => load()));
}
