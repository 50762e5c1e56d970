import type { RequestRef } from 'splitbrain';
import type { bugs } from './bugs.js';

/** A removed entry keeps its row, in the trash. A name that never existed has version 0. */
export type Row = { parent: string | null; inode: number | null; trashed: boolean; version: number };
export type Args = { name: string; to: string; value: number };
export type Result = string | { parent: string | null; value: number | null };
export type Ref = RequestRef<FileTree>;

/** The messages that a gateway repeats until they are answered. */
export type Outgoing = { [Type in 'Get' | 'Commit' | 'Link']: { type: Type } & FileTree['messages'][Type] }[
  | 'Get'
  | 'Commit'
  | 'Link'];

export type Job = {
  op: string;
  args: Args;
  attempt: number;
  rows: Record<string, Row>;
  linked: number | null;
  out: { to: string; message: Outgoing } | null;
  result: Result;
};

export interface FileTree {
  durable: {
    tree: { rows: Record<string, Row>; decided: Record<string, string> };
    store: { inodes: Record<string, { links: number; value: number }>; seen: Record<string, true> };
  };
  volatile: { jobs: Map<Ref, Job>; cache: Record<string, { row: Row; until: number }> };
  messages: {
    Get: { ref: Ref; name: string };
    Got: { ref: Ref; name: string; row: Row };
    Commit: { ref: Ref; attempt: number; reads: Record<string, number>; write: { name: string; row: Row } | null };
    Committed: { ref: Ref; attempt: number; verdict: string };
    Link: { ref: Ref; inode: number; by: number; value: number | null };
    Linked: { ref: Ref; by: number; value: number | null };
  };
  timers: { again: Ref };
  requests: Record<'make' | 'move' | 'remove' | 'stat', { args: Args; result: Result }>;
  bugs: keyof typeof bugs;
}

export const isFile = (name: string): boolean => name >= 'f';
