import util from 'node:util';
import { reportHiddenEnvFile } from '../fs/private-env.js';
import { processObject, workingDirectory } from '../globals/process-globals.js';
import { cachedByPath } from '../loader/file-cache.js';
import { startMain } from '../loader/module-loader.js';
import { sourceText } from '../loader/source-files.js';
import { shownPath } from '../process/call-site.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import type { Variables } from './command.js';
import type { NodeCall } from './node-arguments.js';
import { posixPath } from '../../../base/node/native-paths.js';

const variablesIn = cachedByPath((file) => util.parseEnv(sourceText(file)));

export function environmentOfCall({ envFiles, context }: NodeCall): Variables {
  return Object.assign({}, ...envFiles.map(variablesIn), context.env) as Variables;
}

/** Starts Node in a process that has not run any program code yet. */
export function runNode(process: SimulatedProcess, call: NodeCall): void {
  const { file, code, args, context, ignoredFlags } = call;
  const self = process.local(processObject);
  process.title = code === undefined ? shownPath(file) : 'node -e';
  process.local(workingDirectory).path = context.cwd;
  for (const name of Object.keys(self.env)) delete self.env[name];
  Object.assign(self.env, environmentOfCall(call));
  self.argv = [self.execPath, ...(code === undefined ? [posixPath(file)] : []), ...args];
  self.execArgv = [...call.execArgv];
  if (self.execArgv.some((flag) => /^--expose.gc$/.test(flag))) Object.assign(globalThis, { gc() {} });
  for (const flag of ignoredFlags) process.host.machine.reportNotChecked(flag, 'the flag has no effect');
  for (const path of call.hiddenEnvFiles) reportHiddenEnvFile(process.host, path);
  const loading = startMain(process, file, call);
  if (loading instanceof Promise) loading.catch((error: unknown) => process.uncaught(error));
}
