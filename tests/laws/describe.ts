import { toJson, type Plain, type TraceEvent } from '../../engine/index.js';

/** Serializes any plain value, including Maps and Sets. Equal strings mean equal values in the same order. */
export function shown(value: unknown): string {
  return JSON.stringify(toJson(value as Plain));
}

export function describeEvent(event: TraceEvent): string {
  return shown(event);
}
