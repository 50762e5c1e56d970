import type { Command } from './commands/invocation.js';
import type { Option } from './scope.js';

/** A variant of the shell's language. */
export interface Dialect {
  readonly forms: ReadonlySet<string>;
  /** The forms that the real shell cannot even parse. */
  readonly invalid?: readonly string[];
  readonly commands: Readonly<Record<string, Command>>;
  /** True for a command whose redirections are expanded in a child process, so that `${A:=b}` in them does not last. */
  readonly forks?: (command: string) => boolean;
  /** The options that are set at the start. */
  readonly options?: readonly Option[];
  /** True to follow dash in the details in which it differs from bash. */
  readonly isDash?: boolean;
  /** True if a variable that the real shell sets or reads is an ordinary one. */
  readonly allowsReservedNames?: boolean;
}
