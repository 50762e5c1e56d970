import { plainEquals } from '../../../engine/content/plain.js';
import type { LeaderInference } from '../../system/leader-inference.js';
import type { SimulatedProcess } from './simulated-process.js';
import { toPlain } from './to-plain.js';
import { noteLostState, requireVisible } from './unseen-values.js';

const INFERRED = 'the node that sent the most was taken for a leader (if the nodes elect one, declare logs.roles)';
const PASSED_ON =
  'the only role in logs.roles was passed on, but its holder may have kept it (add the line that ends it)';
const ELECTION_FIELDS = ['role', 'term', 'leader'];

type State = Record<string, unknown>;

/** The functions that a process has passed to `expose`. */
export function exposers(): (() => object)[] {
  return [];
}

/** Shows the merged states that a node's processes expose. They take precedence over the role in its output. */
export function expose(shown: State, root: SimulatedProcess, inference: LeaderInference | undefined): void {
  const { host, descendants } = root;
  // A sample may be out of date, so it stays apart from the fields that invariants compare between nodes.
  const merged: State = { ...host.logReader?.role };
  if (host.status !== undefined) merged['polled'] = host.status;
  const family = descendants.size === 0 ? [root] : [root, ...descendants];
  const last = family.findLast(isExposing);
  if (last === undefined) {
    // An inferred role would make the exposed states of equal replicas differ, so only programs without any get one.
    const isLeader = inference?.leader === host.name;
    if (isLeader) host.machine.reportNotChecked('roles', INFERRED);
    if (isLeader || host.logReader?.hasLostRole === true)
      host.trouble.guessedRole ??= { node: host.name, reason: isLeader ? INFERRED : PASSED_ON };
    if (inference ?? host.logReader ?? host.status) update(root, shown, isLeader ? { role: 'leader' } : merged);
  }
  for (const process of family) {
    if (!isExposing(process)) continue;
    if (process !== root && root.end !== null) return;
    process.resumeStep(() => {
      for (const state of process.local(exposers)) Object.assign(merged, state());
      if (process === last) update(process, shown, merged);
    });
  }
}

function isExposing(process: SimulatedProcess): boolean {
  return process.local(exposers).length > 0;
}

/** Changes only the fields that differ, so that a trace shows only those. */
function update(process: SimulatedProcess, shown: State, exposed: State): void {
  for (const field of Object.keys(shown)) if (!(field in exposed)) delete shown[field];
  for (const field of Object.keys(exposed)) {
    if (isUnchanged(shown[field], exposed[field])) continue;
    const value = toPlain(exposed[field], 'the exposed state');
    if (ELECTION_FIELDS.includes(field)) requireVisible(process, `the exposed ${field}`, exposed[field]);
    if (process.host.checkedInputs.state) noteLostState(process, { use: 'state', name: field }, exposed[field]);
    if (value === undefined) delete shown[field];
    else if (!plainEquals(shown[field], value)) shown[field] = value;
  }
}

/** A quick test that allocates little. It is false for values that `toPlain` converts, such as instances of classes. */
function isUnchanged(shown: unknown, exposed: unknown): boolean {
  if (shown === exposed) return true;
  if (Array.isArray(exposed)) {
    if (!Array.isArray(shown) || shown.length !== exposed.length) return false;
    for (let i = 0; i < exposed.length; i++)
      if (shown[i] !== exposed[i] && !isUnchanged(shown[i], exposed[i])) return false;
    return true;
  }
  if (exposed?.constructor !== Object || shown?.constructor !== Object) return false;
  const fields = Object.keys(shown);
  const isSameField = (field: string): boolean => isUnchanged((shown as State)[field], (exposed as State)[field]);
  return fields.length === Object.keys(exposed).length && fields.every(isSameField);
}
