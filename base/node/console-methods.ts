/** The methods of `console` that print. Others, such as `table` and `trace`, call one of these. */
export const PRINTING = ['log', 'info', 'debug', 'warn', 'error'] as const;
