import type { Process } from '../../system/process.js';

/**
 * Lists each option that a program has set, and that has no effect here, as not checked. It does not affect the run.
 * @param options the values of the ignored options, which are undefined or false unless the program has set them
 */
export function noteIgnoredOptions({ host }: Process, api: string, options: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(options))
    if (value !== undefined && value !== null && value !== false)
      host.machine.reportNotChecked(`the option ${name} of ${api}`, 'it has no effect');
}
