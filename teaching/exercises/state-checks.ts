import { formatPlain } from '../../engine/content/format-plain.js';
import { clone, invariant, ms, plainEquals, toJson } from '../../engine/index.js';
import type { AnyProtocol, Invariant, Micros, NodeView, Plain } from '../../engine/index.js';
import { findStore, isStore, type LabStore } from './find-store.js';
import { growthOfVariables } from './variables-size.js';
import { updatesCheck } from './update-checks.js';

/** Requirements on the state of a student's nodes, which clients cannot observe. */
export interface StateChecks {
  /**
   * The maximum size of a node's durable and volatile state together, in characters of JSON. In `grade` and the
   * playground, the growth of the variables in the node's modules counts too.
   */
  readonly sizeMax?: number;
  /**
   * Requires a store `{ version, data }` in each node's volatile or durable state. Stores with the same version must
   * have the same data, only a restart may lower a version, and all running nodes must end with the same version.
   */
  readonly isReplicated?: boolean;
  /**
   * Watches the calls of the labs' `execute`, in `grade` and the playground. No request may be executed twice and, with
   * `isReplicated`, all nodes must execute the same updates in the same order.
   */
  readonly watchesUpdates?: boolean;
  /** The maximum number of steps that change a node's durable state while its `store` stays at one version above 0. */
  readonly idleDiskWritesMax?: number;
}

interface Replica {
  durable: { store?: LabStore };
  volatile: { store?: LabStore };
}

/** Returns the protocol with an additional invariant for each check. */
export function withStateChecks(protocol: AnyProtocol, checks: StateChecks): AnyProtocol {
  const { sizeMax, isReplicated = false, watchesUpdates = false, idleDiskWritesMax } = checks;
  const invariants = [
    ...(protocol.invariants ?? []),
    ...(watchesUpdates ? [updatesCheck(isReplicated ? versionOf : latestVersionOf, isReplicated)] : []),
    ...(isReplicated ? [replicasAgree, replicasCatchUp] : []),
    ...(sizeMax === undefined ? [] : [boundedState(sizeMax)]),
    ...(idleDiskWritesMax === undefined ? [] : [idleDisk(idleDiskWritesMax)]),
  ];
  return { ...protocol, invariants };
}

/** A replica may keep a tentative copy that is ahead of its store, so the field that the labs name takes precedence. */
function storeOf(node: NodeView<Replica>): LabStore | undefined {
  const named: unknown = node.volatile.store ?? node.durable.store;
  return isStore(named) ? named : findStore(node);
}

const versionOf = (node: NodeView<Replica>): number => storeOf(node)?.version ?? 0;
/** Lab 1 does not say where a server keeps its store. */
const latestVersionOf = (node: NodeView<object>): number | undefined => findStore(node)?.version;
const jsonOf = (state: Plain): string => JSON.stringify(toJson(state));

/** Raft's State Machine Safety (Figure 3), stated for the state machine so that the log may have any format. */
const replicasAgree: Invariant<Replica> = invariant({
  name: 'replicas agree',
  says: 'Stores with the same version have the same data, and only a restart lowers a version.',
  whileDown: true,
  isRequired: true,
  memory: () => ({
    checked: new Map<string, number>(),
    first: new Map<number, { readonly id: string; readonly data: LabStore['data'] }>(),
  }),
  afterStep({ checked, first }, node) {
    if (!node.up) return void checked.delete(node.id);
    const store = storeOf(node);
    if (store === undefined)
      return `${node.id} has no store: expected { version, data } in volatile.store or durable.store`;
    const { version, data } = store;
    const before = checked.get(node.id) ?? -1;
    if (version === before) return null;
    if (version < before) return `the store of ${node.id} went back from version ${before} to ${version}`;
    checked.set(node.id, version);
    const other = first.get(version);
    if (other === undefined)
      return void first.set(version, { id: node.id, data: clone<object>(data) as LabStore['data'] });
    const key = Object.keys({ ...data, ...other.data }).find((one) => !plainEquals(data[one], other.data[one]));
    if (key === undefined) return null;
    const [own, earlier] = [excerpt(data[key], other.data[key]), excerpt(other.data[key], data[key])];
    return `stores differ at version ${version}: ${key} is ${own} at ${node.id}, but was ${earlier} at ${other.id}`;
  },
  vacuous: ({ first }) => (first.size > 1 ? null : 'no node executed an update on its store'),
});

/** Formats a value. Of a list, it shows only the items around the first difference from the other value. */
function excerpt(value: Plain = null, other: Plain): string {
  if (!Array.isArray(value) || !Array.isArray(other)) return formatPlain(value);
  const differs = value.findIndex((item, i) => item !== other[i]);
  const from = Math.max(0, (differs < 0 ? value.length : differs) - 1);
  return `[${from > 0 ? '…, ' : ''}${value.slice(from, from + 4).join(', ')}${from + 4 < value.length ? ', …' : ''}]`;
}

const replicasCatchUp: Invariant<Replica> = invariant({
  name: 'replicas catch up',
  says: 'At the end, the stores of all running nodes have the same version.',
  memory: () => null,
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(_, { nodes }) {
    const running = nodes.filter(({ up }) => up).sort((a, b) => versionOf(a) - versionOf(b));
    const [behind, ahead] = [running[0], running.at(-1)!];
    if (behind === undefined || versionOf(behind) === versionOf(ahead)) return null;
    return `a store has not caught up: ${behind.id} is at version ${versionOf(behind)}, and ${ahead.id} at ${versionOf(ahead)}`;
  },
});

/** Measuring a node after every step would take longer than the run itself. */
const MEASURE_EVERY = ms(100);

function boundedState(sizeMax: number): Invariant<Replica> {
  return invariant({
    name: 'state is bounded',
    says: `The state of a node is at most ${sizeMax} characters of JSON.`,
    whileDown: false,
    memory: () => new Map<string, Micros>(),
    afterStep(due, node, { now }) {
      const { id, durable, volatile } = node;
      if (now < (due.get(id) ?? 0)) return null;
      due.set(id, now + MEASURE_EVERY);
      const [onDisk, inMemory] = [jsonOf(durable).length, jsonOf(volatile).length];
      const inVariables = growthOfVariables(node);
      if (onDisk + inMemory + inVariables <= sizeMax) return null;
      const variables = inVariables === 0 ? '' : `; variables outside the node have grown by ${inVariables}`;
      return `the state of ${id} exceeds ${sizeMax} characters of JSON: durable has ${onDisk}, and volatile has ${inMemory}${variables}`;
    },
  });
}

/** Version 0 is exempt, because the first election may take any number of terms. */
function idleDisk(writesMax: number): Invariant<Replica> {
  return invariant({
    name: 'reads do not write to disk',
    says: `Between two updates, a node changes its durable state at most ${writesMax} times.`,
    whileDown: false,
    memory: () => new Map<string, { readonly version: number; readonly disk: string; readonly writes: number }>(),
    afterStep(seen, node) {
      const [version, disk, before] = [versionOf(node), jsonOf(node.durable), seen.get(node.id)];
      const writes = version > 0 && before?.version === version ? before.writes + Number(disk !== before.disk) : 0;
      seen.set(node.id, { version, disk, writes });
      return writes > writesMax ? `${node.id} changed its durable state ${writes} times without any update` : null;
    },
  });
}
