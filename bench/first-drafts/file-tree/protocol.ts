// The metadata of a file system. `tree` holds one row for each name, and commits optimistic transactions. `inodes` holds
// the link counts and contents of files. Two gateways run the operations. Directories are a to d, and files f and g.
import { clone, defineProtocol, ms, nodeId, type Node } from 'splitbrain';
import { bugs } from './bugs.js';
import { isFile, type Args, type FileTree, type Job, type Outgoing, type Ref, type Result, type Row } from './shape.js';

export const GATEWAYS = ['g1', 'g2'];
const CACHED = ms(100);

const ABSENT: Row = { parent: null, inode: null, trashed: true, version: 0 };

function post(node: Node<FileTree>, ref: Ref, job: Job, to: string, message: Outgoing): void {
  job.out = { to, message };
  node.send(nodeId(to), message);
  node.setTimer('again', ms(60), ref, ref);
}

/** A directory may move only if no ancestor of its destination has moved, or two moves could close a loop. */
function validatedByMove(node: Node<FileTree>, { rows, args: { name, to } }: Job): string[] {
  if (node.bug('validates-two-rows')) return [name, to];
  if (node.bug('validates-one-ancestor')) return [name, to, rows[to]!.parent ?? to];
  return Object.keys(rows);
}

/** Returns the first directory from a move's destination upwards that is its source, or that the job has not read. */
function blockingAncestor({ rows, args: { name, to } }: Job): string | null {
  const path = new Set<string>();
  for (let above: string | null = to; above !== null && !path.has(above); above = rows[above]!.parent) {
    if (above === name || !(above in rows)) return above;
    path.add(above);
  }
  return null;
}

/** A first attempt may rely on the cache, because its commit validates the row. */
function useCachedParent(node: Node<FileTree>, { rows, attempt, args: { to } }: Job): void {
  const cached = node.volatile.cache[to];
  if (!(to in rows) && attempt === 0 && cached !== undefined && cached.until > node.monotonic())
    rows[to] = { ...cached.row };
}

/** Reads the next row that the job needs, or else commits it. */
function advance(node: Node<FileTree>, ref: Ref, job: Job): void {
  const {
    op,
    rows,
    args: { name, to, value },
  } = job;
  const get = (wanted: string) => post(node, ref, job, 'tree', { type: 'Get', ref, name: wanted });
  const commit = (result: Result, row: Row | null = null) => {
    const names = op === 'move' && row !== null && !isFile(name) ? validatedByMove(node, job) : Object.keys(rows);
    const reads = Object.fromEntries(names.map((read) => [read, rows[read]!.version]));
    job.result = result;
    post(node, ref, job, 'tree', { type: 'Commit', ref, attempt: job.attempt, reads, write: row && { name, row } });
  };
  const row = rows[name];
  if (row === undefined) return get(name);
  if (op === 'make' ? !row.trashed : row.trashed) return commit(op === 'make' ? 'exists' : 'missing');
  if (op === 'stat') return commit({ parent: row.parent, value: null });
  if (op === 'remove') return commit('ok', { ...row, trashed: true });
  if (op === 'make') useCachedParent(node, job);
  if (!(to in rows)) return get(to);
  if (rows[to]!.trashed) return commit('no such directory');
  if (op === 'make') {
    if (isFile(name) && job.linked === null)
      return post(node, ref, job, 'inodes', { type: 'Link', ref, inode: value, by: 1, value });
    return commit('ok', { ...row, parent: to, inode: job.linked, trashed: false });
  }
  const ancestor = isFile(name) ? null : blockingAncestor(job);
  if (ancestor !== null) return ancestor === name ? commit('loop') : get(ancestor);
  // A file has one more link while it moves.
  if (row.inode !== null && job.linked === null)
    return post(node, ref, job, 'inodes', { type: 'Link', ref, inode: row.inode, by: 1, value: null });
  commit('ok', { ...row, parent: to });
}

function finish(node: Node<FileTree>, ref: Ref, result: Result): void {
  node.volatile.jobs.delete(ref);
  node.reply(ref, result);
}

const start =
  (op: string) =>
  (node: Node<FileTree>, { ref, args }: { ref: Ref; args: Args }) => {
    if (!GATEWAYS.includes(node.id)) return node.redirect(ref, null);
    const job: Job = { op, args: { ...args }, attempt: 0, rows: {}, linked: null, out: null, result: 'ok' };
    node.volatile.jobs.set(ref, job);
    advance(node, ref, node.volatile.jobs.get(ref)!);
  };

export const fileTree = defineProtocol<FileTree>({
  name: 'file-tree',
  durable: () => ({
    tree: { rows: { '/': { ...ABSENT, trashed: false, version: 1 } }, decided: {} },
    store: { inodes: {}, seen: {} },
  }),
  volatile: () => ({ jobs: new Map(), cache: {} }),
  onRequest: { make: start('make'), move: start('move'), remove: start('remove'), stat: start('stat') },
  onTimer: {
    again(node, ref) {
      const job = node.volatile.jobs.get(ref);
      if (job?.out) post(node, ref, job, job.out.to, job.out.message);
    },
  },
  onMessage: {
    Get: (node, { ref, name }, from) =>
      node.send(from, { type: 'Got', ref, name, row: node.durable.tree.rows[name] ?? ABSENT }),
    Got(node, { ref, name, row }) {
      const job = node.volatile.jobs.get(ref);
      if (job?.out?.message.type !== 'Get' || job.out.message.name !== name) return;
      job.rows[name] = clone(row);
      if (!row.trashed) node.volatile.cache[name] = { row: clone(row), until: node.monotonic() + CACHED };
      advance(node, ref, job);
    },
    Commit(node, { ref, attempt, reads, write }, from) {
      const { rows, decided } = node.durable.tree;
      const id = `${ref}/${attempt}`;
      if (!(id in decided)) {
        const valid = Object.entries(reads).every(([name, version]) => (rows[name]?.version ?? 0) === version);
        const full = write?.row.trashed && Object.values(rows).some((row) => row.parent === write.name && !row.trashed);
        decided[id] = !valid ? 'conflict' : full ? 'not empty' : 'committed';
        if (write !== null && decided[id] === 'committed')
          rows[write.name] = { ...write.row, version: write.row.version + 1 };
      }
      node.send(from, { type: 'Committed', ref, attempt, verdict: decided[id]! });
    },
    Committed(node, { ref, attempt, verdict }) {
      const job = node.volatile.jobs.get(ref);
      if (job?.out?.message.type !== 'Commit' || job.attempt !== attempt) return;
      if (verdict === 'conflict') {
        Object.assign(job, { attempt: attempt + 1, rows: {} });
        return advance(node, ref, job);
      }
      const { inode, trashed } = job.rows[job.args.name]!;
      if (verdict === 'not empty') return finish(node, ref, verdict);
      if (job.op === 'stat' && inode !== null && !trashed)
        return post(node, ref, job, 'inodes', { type: 'Link', ref, inode, by: 0, value: null });
      if (job.op === 'move' && job.linked !== null)
        return post(node, ref, job, 'inodes', { type: 'Link', ref, inode: job.linked, by: -1, value: null });
      finish(node, ref, job.result);
    },
    Link(node, { ref, inode, by, value }, from) {
      const { inodes, seen } = node.durable.store;
      if (by !== 0 && !seen[`${ref}/${by}`]) {
        seen[`${ref}/${by}`] = true;
        if (value !== null) inodes[inode] ??= { links: 0, value };
        if (inode in inodes && (inodes[inode]!.links += by) === 0) delete inodes[inode];
      }
      node.send(from, { type: 'Linked', ref, by, value: inodes[inode]?.value ?? null });
    },
    Linked(node, { ref, by, value }) {
      const job = node.volatile.jobs.get(ref);
      if (job?.out?.message.type !== 'Link' || job.out.message.by !== by) return;
      if (by !== 1) return finish(node, ref, typeof job.result === 'string' ? job.result : { ...job.result, value });
      job.linked = job.out.message.inode;
      advance(node, ref, job);
    },
  },
  bugs,
});
