import { processObject } from '../../javascript/globals/process-globals.js';
import { outputOf, standardInput } from '../../javascript/globals/standard-streams.js';
import { runMain } from '../../javascript/loader/module-loader.js';
import { shownPath } from '../../javascript/process/call-site.js';
import type { NodeLauncher } from './maelstrom-programs.js';
import { NodeSession } from './node-session.js';
import { Port } from './port.js';

/**
 * Runs a JavaScript or TypeScript node in the simulation.
 * @param file an absolute path
 */
export function simulatedNode(file: string, args: readonly string[]): NodeLauncher {
  return {
    name: shownPath(file),
    files: [file],
    isRealTime: false,
    start(process, setup) {
      const stdin = process.local(standardInput);
      // A write can be caused by the node's own output, and must not call the node's listeners from there.
      const session = new NodeSession(process, setup, (text) => process.soon(() => stdin.push(text)));
      outputOf(process, 1).receiver = (text) => session.read(text);
      if (args.length > 0) process.local(processObject).argv.push(...args);
      // Other programs may exit with status 0, but a Maelstrom node must keep running.
      process.host.device(Port).flush = () => {
        if (process.end?.kind !== 'exit') return;
        const { code } = process.end;
        process.end = null;
        session.failExit(`status ${code}`);
      };
      return runMain(process, file);
    },
  };
}
