/** The bounds of the backoff between a redirect and the next attempt, in microseconds. */
export const REDIRECT_PAUSE = { min: 2_000, max: 20_000 } as const;

/** The sequence number in the requests of the `Operator`. Those of a client start at 1. */
export const OPERATOR_SEQUENCE = 0;

/** Names one attempt of a request: `c3#17.1` is the first attempt of the 17th request of c3. */
export function formatRef(caller: string, sequence: number, attempt: number): string {
  return `${caller}#${sequence}.${attempt}`;
}

export function parseRef(ref: string): readonly [sequence: number, attempt: number] {
  const hash = ref.indexOf('#');
  const dot = ref.indexOf('.', hash);
  return [numberIn(ref, hash + 1, dot), numberIn(ref, dot + 1, ref.length)];
}

/** Returns the index of the client that has made a request, such as 2 for `c3#17.1`, or -1 if the caller is no client. */
export function clientOfRef(ref: string): number {
  if (!CLIENT_REF.test(ref)) return -1;
  return numberIn(ref, 1, ref.indexOf('#')) - 1;
}

const CLIENT_REF = /^c[1-9]\d*#/;
const ZERO = 48;

/** Like `Number(text.slice(from, to))`, which makes a string and then a slow call. Every reply has two such numbers. */
function numberIn(text: string, from: number, to: number): number {
  let number = 0;
  let at = from;
  for (; at < to; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) break;
    number = number * 10 + digit;
  }
  return at === to ? number : Number(text.slice(from, to));
}
