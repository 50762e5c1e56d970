import type { UsageError } from '../../../engine/errors.js';
import { nodeError } from '../globals/node-error.js';
import { shownPath } from '../process/call-site.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { betterSqliteBinding } from '../sqlite/better/addon.js';

/** The native addons of one process, as the module loader sees them. */
export class Addons {
  /** The refusal for each module that has tried to load a native addon. */
  private readonly refusals = new Map<string, UsageError>();

  constructor(private readonly process: SimulatedProcess) {}

  /** Returns the result of a `require` by which a supported package finds its addon, or undefined for any other. */
  substitute(specifier: unknown, importer: string): unknown {
    return betterSqliteBinding(this.process, specifier, importer);
  }

  /** Returns the exports of a `.node` file, or throws an error that the package may catch. */
  open(file: string, importer: string): unknown {
    const what = `the native addon ${shownPath(file)}`;
    const error = nodeError(Error, 'ERR_DLOPEN_DISABLED', `Cannot load ${what} in a simulation`);
    const refusal = this.process.refusal(what, 'name a file in its place under `replace` in the scenario');
    this.process.abortIfUncaught(error, () => refusal);
    this.refusals.set(importer, refusal);
    throw error;
  }

  /** Returns exports for a CommonJS module that has thrown for lack of its addon, or throws the error again. */
  recover(error: unknown, file: string, _importer: string): unknown {
    const refusal = this.refusals.get(file);
    if (refusal !== undefined) this.process.abortIfUncaught(error, () => refusal);
    throw error;
  }
}
