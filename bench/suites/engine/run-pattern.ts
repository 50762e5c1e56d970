import { Simulation, type AnyProtocol, type RunResult, type SimulationConfig } from '../../../engine/index.js';
import { LATENCY_US_MAX, LATENCY_US_MIN, type EventPattern } from './event-patterns.js';
import { heartbeat } from './heartbeat.js';
import { pingPong } from './ping-pong.js';

type Mode = 'bare' | 'all-in';

/** The settings that differ between the two modes. */
const MODES: Readonly<Record<Mode, Pick<SimulationConfig, 'trace' | 'digest'>>> = {
  bare: { trace: 'off', digest: 'header' },
  'all-in': { trace: 'events', digest: 'content' },
};

/** Disables the time and event limits, so that a run cannot end early and appear faster. */
const NEVER = Number.MAX_SAFE_INTEGER;

function protocolOf(pattern: EventPattern): AnyProtocol {
  return pattern.name === 'ping-pong' ? pingPong : heartbeat;
}

/**
 * Runs a pattern on the engine in direct mode.
 * @throws Error if the run does not finish normally.
 */
export function runPattern(
  pattern: EventPattern,
  rounds: number,
  mode: Mode,
): { readonly events: number; readonly result: RunResult } {
  const simulation = new Simulation({
    protocol: protocolOf(pattern),
    nodes: pattern.nodes,
    options: { rounds },
    seed: 'bench',
    network: { latency: { uniform: [LATENCY_US_MIN, LATENCY_US_MAX] } },
    until: NEVER,
    budget: { events: NEVER },
    ...MODES[mode],
  });
  const result = simulation.run();
  if (result.ending !== 'finished')
    throw new Error(`${pattern.name} ended as ${result.ending}: ${result.endingMessage}`);
  // Every step is a delivery, a timer or a node start. Starts do not count as events of the pattern.
  return { events: result.statistics.steps - pattern.nodes, result };
}
