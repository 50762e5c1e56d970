// The list-append transactions that `intents` and `row-locks` serve.
export type Step = readonly [action: 'r' | 'append', key: string, value: number | readonly number[] | null];
export type Lists = Record<string, readonly number[]>;

export function keysOf(steps: readonly Step[]): string[] {
  return [...new Set(steps.map(([, key]) => key))];
}

/** Applies the appends to `lists`, and returns the steps with the result of each read. */
export function execute(steps: readonly Step[], lists: Lists): Step[] {
  return steps.map(([action, key, value]) => {
    const list = lists[key] ?? [];
    if (action === 'r') return [action, key, [...list]];
    lists[key] = [...list, value as number];
    return [action, key, value];
  });
}
