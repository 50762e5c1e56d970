import { RECENTLY_APPLIED } from '../../../engine/programs/applied-commands.js';
import { documentOf } from '../library/document.js';
import { exposeConfiguration } from '../library/exposed-configuration.js';
import { messengerOf } from '../library/messenger.js';
import { connectionsOf } from '../library/peer-connections.js';
import { redirect } from '../library/redirect.js';
import { replicaOf } from '../library/replica.js';
import { storageOf } from '../library/storage.js';
import { reportVote } from '../library/votes.js';
import type { ProgramHooks } from '../program-hooks.js';
import { trackCode } from './code-tracker.js';
import { exposers } from './exposed-state.js';
import { hookMistake } from './hook-mistake.js';
import { portsOf } from './ports.js';
import type { SimulatedProcess } from './simulated-process.js';
import { toPlain } from './to-plain.js';
import { noteLostState, requireVisible } from './unseen-values.js';

export function programHooks(process: SimulatedProcess): ProgramHooks {
  const mainThread = (hook: string): SimulatedProcess => {
    if (process.main === process) return process;
    throw process.refuse(`splitbrain.${hook} in a worker thread`, 'call it in the main thread');
  };
  const { host } = process;
  const ownProcess = (hook: string): SimulatedProcess => {
    if (process.root === process && !host.machine.isClient) return process;
    throw hookMistake(process, `splitbrain.${hook} works only in the main thread of a node's own process`);
  };
  const library = (hook: string): SimulatedProcess => {
    if (ownProcess(hook).host.runsLibrary) return process;
    throw hookMistake(
      process,
      `splitbrain.${hook} needs a scenario for a library`,
      'add library: true next to programs',
    );
  };
  const messenger = (hook: string): ReturnType<typeof messengerOf> => library(hook).local(messengerOf);
  const members = [...host.machine.members()];
  return {
    id: host.name,
    members,
    peers: members.filter((member) => member !== host.name),
    send: (to, message, options) => messenger('send').send(to, message, options),
    request: (to, message, options) => messenger('request').request(to, message, options) as Promise<never>,
    onMessage: (handler) => messenger('onMessage').listen(handler as never),
    onConnection: (handlers) => library('onConnection').local(connectionsOf).listen(handlers),
    storage: storageOf(process, () => ownProcess('storage')),
    document: (read) => ownProcess('document').local(documentOf).register(read),
    applied: (index, command) => ownProcess('applied').local(exposedReplica).applied(index, command),
    installedSnapshot: (index) => ownProcess('installedSnapshot').local(exposedReplica).installedSnapshot(index),
    voted: function voted(term, candidate) {
      reportVote(ownProcess('voted'), term, candidate, voted);
      if ((candidate ?? '') === '') return;
      requireVisible(process, 'the term', term);
      requireVisible(process, 'the candidate', candidate);
    },
    exposeConfiguration: (read) => exposeConfiguration(ownProcess('exposeConfiguration'), read),
    // A shared function would carry the properties that a program adds to it into later runs.
    redirect: (to) => redirect(to),
    mark(name, detail) {
      if (typeof name !== 'string') throw new TypeError(`splitbrain.mark: expected a name, got ${typeof name}`);
      trackCode(process, 'mark');
      // Promise callbacks that were already queued still run after the process has ended.
      if (process.end !== null) return;
      process.host.effects++;
      process.host.machine.mark(name, toPlain(detail, `the detail of the mark ${name}`));
      noteLostState(process, { use: 'mark', name }, detail);
    },
    expose(state) {
      if (typeof state !== 'function') {
        throw new TypeError(`splitbrain.expose: expected a function such as () => ({ role }), got ${typeof state}`);
      }
      mainThread('expose').local(exposers).push(state);
    },
    call: (...args) =>
      mainThread('call')
        .local(portsOf)
        .call(...args) as Promise<never>,
    backends: (port) => mainThread('backends').local(portsOf).backends(port),
    serve: (functions) => mainThread('serve').local(portsOf).serve(functions),
  };
}

function exposedReplica(process: SimulatedProcess): ReturnType<typeof replicaOf> {
  const replica = process.local(replicaOf);
  process.local(exposers).push(() => ({ [RECENTLY_APPLIED]: replica.recent }));
  return replica;
}
