const PREFIX = 'the program on ';

/**
 * Names a step of a program in messages: `the program on web1 handling POST /orders`.
 *
 * @param activity the reason for the step, if it is known
 */
export function programStepName(host: string, activity?: string): string {
  return `${PREFIX}${host}${activity === undefined ? '' : ` ${activity}`}`;
}

/** True if the name of some running code came from `programStepName`. */
export function isProgramStep(name: string): boolean {
  return name.startsWith(PREFIX);
}
