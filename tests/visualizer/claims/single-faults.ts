import { UsageError, type HandAction } from '../../../engine/index.js';
import type { Scenario } from '../../../harness/index.js';
import { play, type PlayedRun } from '../endings/played-run.js';

export interface SingleFault {
  readonly time: number;
  readonly action: HandAction;
}

/**
 * Lists the crash of each running node after each instant at which something happens, and the loss of each message.
 *
 * @param until the last time for a fault, in microseconds
 */
export function singleFaults(scenario: Scenario, until: number): SingleFault[] {
  const { model } = play(scenario);
  const instants = [...new Set(model.times)].filter((time) => time <= until && time < model.endTime);
  const faults: SingleFault[] = [];
  const messages = new Set<string>();
  play(scenario, (simulation) => {
    for (const time of instants) {
      if (!simulation.goTo({ time })) return;
      for (const [target, { status }] of model.states.at(model.lastAt(time)))
        if (status === 'up') faults.push({ time, action: { do: 'crash', target } });
      for (const { kind, what: message } of simulation.pendingEvents()) {
        if (kind === 'message' && !messages.has(message)) faults.push({ time, action: { do: 'lose', message } });
        messages.add(message);
      }
    }
  });
  return faults;
}

/** Plays a scenario with one fault. A connection cannot lose a single message, so its two ends are cut off briefly instead. */
export function playWith(scenario: Scenario, { time, action }: SingleFault): PlayedRun {
  return play(scenario, (simulation) => {
    simulation.goTo({ time });
    try {
      simulation.intervene(action);
    } catch (error) {
      if (!(error instanceof UsageError) || action.do !== 'lose') throw error;
      const { at, time: due } = simulation.pendingEvents().find(({ what }) => what === action.message)!;
      const [sender = ''] = action.message.split('>');
      simulation.intervene({ do: 'partition', shape: { groups: [[sender], [at!]] } });
      if (simulation.goTo({ time: due ?? time })) simulation.intervene({ do: 'heal' });
    }
  });
}
