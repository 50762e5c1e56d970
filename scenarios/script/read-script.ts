import type { AnyProtocol } from '../../engine/index.js';
import { nearest } from '../schema/nearest.js';
import { nodesOf, type Scenario } from '../schema/scenario.js';
import { readYamlScenario, ScenarioFileError } from '../schema/yaml.js';
import { ActionLine, type Cast } from './action-line.js';
import { readDeed, type Deed } from './commands.js';

/** A script: what there is, and what is done step by step. */
export interface Script {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  /** Fields that answers leave out. */
  readonly leftOut: readonly string[];
  readonly steps: readonly Step[];
  /** All lines of the text. */
  readonly lines: readonly string[];
}

export interface Step {
  /** Its line in the text, from 1. */
  readonly line: number;
  readonly text: string;
  readonly deed: Deed;
  /** Is only told what matters? */
  readonly quietly: boolean;
  /** The lines below it, which say what came of it when it was last recorded. */
  readonly recorded: readonly string[];
}

/** `protocol: raft` */
const SETTING = /^[A-Za-z][\w-]*:(?:\s|$)/;
/** Settings that make something happen by itself. */
const MOVES = /^(?:clients|clocks|faults|progress|script|survivable|swarm|until):/;
/** Settings that are no part of a scenario. */
const OWN = /^(seed|bug|leave-out):\s*(.*?)\s*(?:\s#.*)?$/;
/** A comment behind an action. In a text between quotes `#` has no meaning. */
const BEHIND = /\s#(?=(?:[^"]*"[^"]*")*[^"]*$).*$/;
const COMMENT = /^#|^\s*$/;

/**
 * Reads a script: first settings as in a scenario (`protocol: raft`), then one action a line. What is indented below an action is its answer.
 *
 * @param protocolNamed finds protocols that do not ship
 * @throws ScenarioFileError that names the line and the column of what is wrong
 */
export function readScript(text: string, file: string, protocolNamed?: (name: string) => AnyProtocol): Script {
  const lines = text.split(/\r?\n/);
  const first = firstAction(lines);
  const header = readHeader(text, lines.slice(0, first), file, protocolNamed);
  const cast: Cast = { file, nodes: nodesOf(header.scenario), protocol: header.scenario.protocol };
  const steps: Step[] = [];
  for (let at = first; at < lines.length; at++) {
    if (COMMENT.test(lines[at]!)) continue;
    const begin = at;
    while (/^\s+\S/.test(lines[at + 1] ?? '')) at++;
    steps.push(readStep(lines[begin]!, begin + 1, lines.slice(begin + 1, at + 1), cast));
  }
  return { ...header, steps, lines };
}

/** The line, from 0, at which the settings end. */
function firstAction(lines: readonly string[]): number {
  const at = lines.findIndex((line) => !COMMENT.test(line) && !SETTING.test(line) && !/^\s/.test(line));
  return at < 0 ? lines.length : at;
}

/**
 * The settings of a script as the text of a scenario file.
 *
 * @throws ScenarioFileError for a setting that would make something happen by itself
 */
export function scenarioText(text: string, file: string): string {
  const lines = text.split(/\r?\n/);
  const settings = lines.slice(0, firstAction(lines));
  const moving = settings.findIndex((line) => MOVES.test(line));
  if (moving >= 0) {
    const message = `a script has no ${settings[moving]!.split(':')[0]!}: nothing happens in it but its actions`;
    throw new ScenarioFileError(file, [{ line: moving + 1, column: 1, message }]);
  }
  const named = /([^/\\]*?)(?:\.\w+)?$/.exec(file.toLowerCase())![1]!.replace(/[^a-z0-9]+/g, '-');
  const name = named.replace(/^-|-$/g, '') || 'script';
  const usual = { name, summary: 'A script drives it step by step.', nodes: '3', until: '1h' };
  const missing = Object.entries(usual).filter(([key]) => !settings.some((line) => line.startsWith(`${key}:`)));
  // Every line stays where it is, so that errors name the right one.
  const own = settings.map((line) => (OWN.test(line) ? '' : line));
  return [...own, ...missing.map(([key, value]) => `${key}: ${value}`)].join('\n');
}

function readHeader(
  text: string,
  lines: readonly string[],
  file: string,
  protocolNamed?: (name: string) => AnyProtocol,
): Pick<Script, 'scenario' | 'seed' | 'bug' | 'leftOut'> {
  const scenario = readYamlScenario(scenarioText(text, file), file, protocolNamed);
  const own = new Map(lines.flatMap((line) => [OWN.exec(line) ?? []]).map(([, key, value]) => [key, value]));
  const bug = own.get('bug');
  const known = Object.keys(scenario.protocol.bugs);
  if (bug !== undefined && !known.includes(bug)) {
    const message = `${scenario.protocol.name} has no planted bug ${bug}; ${nearest(bug, known)}`;
    const line = lines.findIndex((one) => one.startsWith('bug:')) + 1;
    throw new ScenarioFileError(file, [{ line, column: 1, message }]);
  }
  return { scenario, seed: own.get('seed') ?? '1', bug, leftOut: (own.get('leave-out') ?? '').split(/[\s,]+/) };
}

function readStep(written: string, number: number, recorded: readonly string[], cast: Cast): Step {
  const text = written.replace(BEHIND, '').trimEnd();
  const line = new ActionLine(text, number, cast);
  const quietly = line.takes('quietly');
  return { line: number, text, deed: readDeed(line), quietly, recorded };
}
