import type { AnyProtocol } from '../../engine/index.js';
import { nearest } from '../nearest.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { readYamlWith, ScenarioFileError } from '../schema/yaml.js';
import { ActionLine, type ScriptContext } from './action-line.js';
import { readCommand, type Command } from './commands.js';

/** A parsed script: its settings and its actions. */
export interface Script {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  /** The fields to omit from the output. */
  readonly leftOut: readonly string[];
  readonly steps: readonly ScriptStep[];
  /** True if an action starts a twin. */
  readonly twins: boolean;
  /** All lines of the source. */
  readonly lines: readonly string[];
}

export interface ScriptStep {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly text: string;
  readonly command: Command;
  /** True if the action is prefixed with `quietly`. */
  readonly quietly: boolean;
  /** The expected output, which is the indented lines below the action. */
  readonly recorded: readonly string[];
}

/** Matches a setting such as `protocol: raft`. */
const SETTING = /^[A-Za-z][\w-]*:(?:\s|$)/;
/** Scenario fields that generate events on their own, and are therefore not allowed in a script. */
const ACTIVE_SETTING = /^(?:clients|clocks|faults|progress|script|survivable|swarm|until):/;
/** Settings that are specific to scripts. */
const OWN = /^(seed|bug|leave-out):\s*(.*?)\s*(?:\s#.*)?$/;
const QUOTED = /^(["'])(.*)\1$/;
/** Matches a trailing comment. A `#` inside double quotes does not start one. */
const TRAILING_COMMENT = /\s#(?=(?:[^"]*"[^"]*")*[^"]*$).*$/;
const COMMENT = /^#|^\s*$/;

/**
 * Parses a script: scenario settings such as `protocol: raft`, followed by one action per line. The indented lines
 * below an action are its expected output.
 *
 * @throws ScenarioFileError with the line and column of the error
 */
export function readScript(text: string, file: string, protocolNamed: (name: string) => AnyProtocol): Script {
  const lines = text.split(/\r?\n/);
  const first = firstAction(lines);
  const header = readHeader(text, lines.slice(0, first), file, protocolNamed);
  const cast: ScriptContext = { file, nodes: nodesOf(header.scenario), protocol: header.scenario.protocol };
  const steps: ScriptStep[] = [];
  for (let at = first; at < lines.length; at++) {
    if (COMMENT.test(lines[at]!)) continue;
    const begin = at;
    while (/^\s+\S/.test(lines[at + 1] ?? '')) at++;
    steps.push(readStep(lines[begin]!, begin + 1, lines.slice(begin + 1, at + 1), cast));
  }
  return { ...header, steps, lines, twins: cast.hasTwins === true };
}

/** Returns the zero-based index of the first line after the settings. */
function firstAction(lines: readonly string[]): number {
  const at = lines.findIndex((line) => !COMMENT.test(line) && !SETTING.test(line) && !/^\s/.test(line));
  return at < 0 ? lines.length : at;
}

/**
 * Converts a script's settings to the text of a scenario file.
 *
 * @throws ScenarioFileError if a setting would generate events on its own
 */
export function scenarioText(text: string, file: string): string {
  const lines = text.split(/\r?\n/);
  const settings = lines.slice(0, firstAction(lines));
  const moving = settings.findIndex((line) => ACTIVE_SETTING.test(line));
  if (moving >= 0) {
    const message = `${settings[moving]!.split(':')[0]!} is not allowed in a script, where only actions cause events`;
    throw new ScenarioFileError(file, [{ line: moving + 1, column: 1, message }]);
  }
  const named = /([^/\\]*?)(?:\.\w+)?$/.exec(file.toLowerCase())![1]!.replace(/[^a-z0-9]+/g, '-');
  const name = named.replace(/^-|-$/g, '') || 'script';
  const size = settings.some((line) => line.startsWith('parts:')) ? {} : { nodes: '3' };
  const usual = { name, summary: 'A run driven step by step by a script.', ...size, until: '1h' };
  const missing = Object.entries(usual).filter(([key]) => !settings.some((line) => line.startsWith(`${key}:`)));
  // Blank the lines instead of removing them, so that line numbers in errors stay correct.
  const own = settings.map((line) => (OWN.test(line) ? '' : line));
  return [...own, ...missing.map(([key, value]) => `${key}: ${value}`)].join('\n');
}

function readHeader(
  text: string,
  lines: readonly string[],
  file: string,
  protocolNamed: (name: string) => AnyProtocol,
): Pick<Script, 'scenario' | 'seed' | 'bug' | 'leftOut'> {
  const scenario = readYamlWith(scenarioText(text, file), file, { protocolNamed });
  const own = new Map(lines.flatMap((line) => [OWN.exec(line) ?? []]).map(([, key, value]) => [key, value]));
  const bug = own.get('bug')?.replace(QUOTED, '$2');
  const known = Object.keys(scenario.protocol.bugs);
  if (bug !== undefined && !Object.hasOwn(scenario.protocol.bugs, bug)) {
    const message = `${scenario.protocol.name} has no planted bug ${bug}; ${nearest(bug, known)}`;
    const line = lines.findIndex((one) => one.startsWith('bug:')) + 1;
    throw new ScenarioFileError(file, [{ line, column: 1, message }]);
  }
  // A seed keeps its quotes, because the output of stored scripts depends on them.
  return { scenario, seed: own.get('seed') ?? '1', bug, leftOut: (own.get('leave-out') ?? '').split(/[\s,]+/) };
}

function readStep(written: string, number: number, recorded: readonly string[], cast: ScriptContext): ScriptStep {
  const text = written.replace(TRAILING_COMMENT, '').trimEnd();
  const line = new ActionLine(text, number, cast);
  const quietly = line.takes('quietly');
  return { line: number, text, command: readCommand(line), quietly, recorded };
}
