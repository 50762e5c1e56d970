/** Formats a time to the microsecond, with fixed decimals so that a running clock does not jitter: `1.204 317 s`. */
export function clockText(us: number): string {
  const whole = Math.floor(us);
  const micros = String(whole % 1_000).padStart(3, '0');
  const millis = String(Math.floor(whole / 1_000) % 1_000).padStart(3, '0');
  return `${Math.floor(whole / 1_000_000)}.${millis} ${micros} s`;
}

/** An instant in seconds with fixed decimals, for columns of times. */
export function secondsText(us: number): string {
  return `${(us / 1_000_000).toFixed(3)} s`;
}
