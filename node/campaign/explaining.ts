import { DETERMINISM } from '../../search/fuzz/determinism.js';
import type { Repro } from '../../search/index.js';
import type { Explanation } from '../../search/explain/explanation.js';
import { neededParts } from '../../search/explain/needed.js';
import { turningPoint } from '../../search/explain/turning-point.js';
import type { CommandContext } from '../context.js';
import { readText } from '../files/files.js';
import { explanationLines } from '../../report/text/explain-screen.js';
import { nothingIfStray, reproHost } from './shrinking.js';

interface ExplainingOptions {
  readonly workers: number;
  /** Skip the search for a turning point in runs with more events than this. It costs about 1,000 runs. */
  readonly turningEventsMax: number;
}

/**
 * The limit for the explanations that `fuzz`, `shrink` and `grade` add unasked, which should take only a second or two.
 */
export const QUICK_EVENTS = 300;
const LINKS_MAX = 16;

/** The last part of what is shown of a failure that was made small: why it happens. */
export async function whyItFails(file: string, workers: number, context: CommandContext): Promise<string> {
  const { readRepro } = await import('../../search/index.js');
  const repro = readRepro(readText(file), file);
  // If the execution modes disagree, no single event explains the failure.
  if (repro.property === DETERMINISM) return '';
  const options = { workers, turningEventsMax: QUICK_EVENTS };
  const explanation = await explained(file, repro, options, context).catch(nothingIfStray);
  return explanation === null ? '' : `${explanationLines(explanation, context.terminal, LINKS_MAX).join('\n')}\n`;
}

/** Explains a repro that has an explicit plan. Returns null if it does not fail. */
export async function explained(
  file: string,
  repro: Repro,
  { workers, turningEventsMax }: ExplainingOptions,
  context: CommandContext,
): Promise<Explanation | null> {
  const { terminal, pool } = context;
  const host = reproHost(workers, context);
  terminal.progress('explaining   finding what the failure needs');
  const [outcome] = await host.run([repro]);
  if (outcome === undefined || outcome.cause === null) return null;
  const needed = await neededParts(repro, outcome.cause, host);
  terminal.progress('explaining   tracing the causal chain');
  const { events, links, message, mistake } = await pool.run({ kind: 'chain', repro });
  terminal.progress('explaining   finding the turning point');
  const turning = events > turningEventsMax ? null : await turningPoint(repro, outcome, events, host);
  const turned = turning && (await pool.run({ kind: 'event', repro, event: turning.after.event }));
  terminal.settle();
  return { file, property: repro.property ?? null, message, needed, turning, turned, chain: links, mistake };
}
