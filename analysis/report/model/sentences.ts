import type { RecordedViolation } from '../../../engine/index.js';

/**
 * Formats a violation as `property: message`, unless the message already starts with the property name. In a composed
 * system, the part is added unless the text already names it.
 */
export function describeViolation({ property, message, part }: RecordedViolation): string {
  const isNamed = message.startsWith(property) || message.startsWith(`not ${property}`);
  const text = isNamed ? message : `${property}: ${message}`;
  return part === undefined || property.startsWith(`${part}/`) || message.includes(` boundary of ${part}`)
    ? text
    : `${text} (in ${part})`;
}

/** Turns an identifier into words: `leaseIsOver` and `lease-is-over` both become `lease is over`. */
export function spacedName(name: string): string {
  return name.replaceAll(/[-_]/g, ' ').replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`);
}
