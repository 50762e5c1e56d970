import { formatValue } from '../content/format-plain.js';
import { UsageError } from '../errors.js';
import type { AnyProtocol } from './protocol.js';
import { describeRule, optionRuleOf, satisfiesRule } from './valid-options.js';

/**
 * A protocol's default options, overridden by `given`.
 *
 * @throws UsageError for an unknown option, a value outside `validOptions`, or an `optionConflict`.
 */
export function mergedOptions(protocol: AnyProtocol, given: Readonly<Record<string, unknown>> | undefined): object {
  const defaults = protocol.options as object;
  if (given === undefined) return defaults;
  for (const [name, value] of Object.entries(given)) checkOption(protocol, name, value);
  // Using two spreads would give each run's options a different hidden class, which slows down the handlers that read
  // them.
  const merged = Object.assign({}, defaults, given);
  const conflict = protocol.optionConflict?.(merged);
  if (typeof conflict === 'string') throw new UsageError('bad-option', `options of ${protocol.name}: ${conflict}`);
  return merged;
}

function checkOption(protocol: AnyProtocol, name: string, value: unknown): void {
  const defaults = protocol.options as object;
  if (!Object.hasOwn(defaults, name)) {
    const known = Object.keys(defaults).join(', ') || 'none';
    throw new UsageError(
      'unknown-option',
      `${protocol.name} has no option ${JSON.stringify(name)}`,
      `known options: ${known}`,
    );
  }
  // Do not check against the type of the default: a program may pass any member of a union type, such as `number |
  // null`.
  if (!Object.hasOwn(protocol.validOptions ?? {}, name)) return;
  const rule = optionRuleOf(protocol, name);
  if (rule === undefined || satisfiesRule(value, rule)) return;
  throw new UsageError(
    'bad-option',
    `option ${name} of ${protocol.name}: expected ${describeRule(rule)}, got ${formatValue(value)}`,
  );
}
