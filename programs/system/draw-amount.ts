import type { Machine } from '../../engine/programs/operating-system.js';

/**
 * Draws one choice that decides both whether something happens and how much of it, so that the shrinker removes it in
 * one step. With a probability of 0.25, the choice 0.5 means that nothing happens, and 0.875 gives the amount 0.5.
 *
 * @returns a uniform fraction in [0, 1), or null if nothing happens, which is the default choice
 */
export function drawAmount(machine: Machine, label: string, probability: number): number | null {
  const fraction = 1 - (1 - machine.draw(label)) / probability;
  return fraction < 0 ? null : fraction;
}
