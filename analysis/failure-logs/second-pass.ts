import { UsageError } from '../../engine/index.js';

/**
 * Thrown when a late row shows that the earlier rows must be read differently. The caller reads the input again with
 * `options` added. If the input is a pipe, the user sees the error and its hint instead.
 */
export class SecondPass extends UsageError {
  constructor(
    message: string,
    hint: string,
    readonly options:
      | { readonly dayFirst: boolean }
      | { readonly unsorted: true }
      | { readonly guessedTimeZone: string }
      | { readonly isNewestFirst: true }
      | { readonly format: 'links' | 'uplink' }
      | { readonly lossUnit: 'percent' },
  ) {
    super('record', message, hint);
  }
}

/**
 * Returns the options with which to read the input again after `error`.
 *
 * @throws the error, if it does not ask for a second pass or the input cannot be read again
 */
export function secondPassOptions<Options>(error: unknown, options: Options, canReadAgain: () => boolean): Options {
  if (!(error instanceof SecondPass) || !canReadAgain()) throw error;
  return { ...options, ...error.options };
}
