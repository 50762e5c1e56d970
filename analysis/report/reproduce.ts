import type { Settings } from '../../harness/index.js';
import { bugFlagValue } from './planted-bug.js';
import { shellWord } from './shell-words.js';

const STANDARD_INPUT = '-';

function settingWords(settings: Settings): string[] {
  return Object.entries(settings).flatMap(([key, value]) => ['--set', shellWord(`${key}=${value}`)]);
}

/**
 * Builds the command line that repeats a run. The `open` command shows the run in the visualizer. The `fuzz` command
 * also applies the random faults and settings that swarm testing generates from the seed.
 */
export function commandLine(
  verb: 'run' | 'open' | 'fuzz' | 'verify',
  target: string,
  seed: string,
  settings: Settings,
  bug?: string,
  online?: boolean,
): string {
  // A seed that starts with a dash would be parsed as an option.
  const seedWords = seed.startsWith('-') ? `--seed=${shellWord(seed)}` : `--seed ${shellWord(seed)}`;
  const words = [
    `npx splitbrain ${verb}`,
    shellWord(target),
    seedWords,
    ...settingWords(settings),
    ...bugWords(target, bug),
  ];
  if (online === true) words.push('--online');
  if (verb === 'fuzz') words.push('--runs 1');
  return words.join(' ');
}

/** Builds the command line of a campaign. */
export function campaignLine(
  target: string,
  runs: number | undefined,
  settings: Settings,
  bug: string | undefined,
): string {
  const words = ['npx splitbrain fuzz', shellWord(target), ...settingWords(settings), ...bugWords(target, bug)];
  return [...words, ...(runs === undefined ? [] : [`--runs ${runs}`])].join(' ');
}

function bugWords(target: string, bug: string | undefined): string[] {
  const named = bugFlagValue(target, bug);
  return named === undefined ? [] : ['--bug', shellWord(named)];
}

/** Returns the commands that replay and visualize a repro or trace file. */
export function fileLines(
  file: string,
  settings: Settings = {},
): { readonly reproduce: string; readonly look: string } {
  const words = [shellWord(file), ...settingWords(settings)].join(' ');
  const reproduce = `npx splitbrain replay ${words}`;
  return { reproduce, look: file === STANDARD_INPUT ? pageLine(reproduce) : `npx splitbrain open ${words}` };
}

/** Returns the command that exports a repro as a test, which is named after it so that it replaces no other test. */
export function testCommand(file: string): string | undefined {
  if (file === STANDARD_INPUT) return undefined;
  const name = file.replace(/^.*[\\/]/, '').replace(/(-small)?\.\w+$/, '');
  return `npx splitbrain export ${shellWord(file)} --to test --out ${shellWord(`${name}.test.ts`)}`;
}

/** `open` cannot read standard input, so the command that can writes the page. */
function pageLine(reproduce: string): string {
  return `${reproduce} --html run.html`;
}

/**
 * Returns the commands that repeat and visualize a run. The `open` command omits `--online`, so it shows the whole run.
 */
export function runLines(
  target: string,
  seed: string,
  settings: Settings,
  bug?: string,
  online?: boolean,
): { readonly reproduce: string; readonly look: string } {
  const reproduce = commandLine('run', target, seed, settings, bug, online);
  return {
    reproduce,
    look: target === STANDARD_INPUT ? pageLine(reproduce) : commandLine('open', target, seed, settings, bug),
  };
}
