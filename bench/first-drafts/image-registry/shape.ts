import type { RequestRef } from 'splitbrain';
import type { bugs } from './bugs.js';

export interface Tag {
  version: number;
  /** The job that made the last commit. */
  writer: string | null;
  object: string | null;
}

/** A request that a server is working on. Its id also names the object that it uploads. */
export interface Job {
  id: string;
  ref: RequestRef<ImageRegistry>;
  kind: 'push' | 'pull' | 'untag' | 'verify';
  key: string;
  layer: string | null;
  /** The version of the tag that the job has read. */
  version: number | null;
  hasUploaded: boolean;
}

export interface Commit {
  writer: string;
  key: string;
  layer: string | null;
  /** The commit takes effect only if the tag still has this version. */
  version: number;
  object: string | null;
  /** The server vouches that the store has the object, so the catalog need not know it yet. */
  isVerified: boolean;
}

export type Verdict = 'done' | 'conflict' | 'layer unknown' | 'unknown';

interface Queries {
  Resolve: { key: string; layer: string | null };
  Upload: { object: string; layer: string };
  Download: { object: string };
  Commit: Commit;
}

export type Query = { [Type in keyof Queries]: { type: Type } & Queries[Type] }[keyof Queries];

export interface ImageRegistry {
  durable: {
    boots: number;
    /** The catalog's tags, and the layer in each object that it knows. */
    tags: Record<string, Tag>;
    layers: Record<string, string>;
    /** The content of the store. */
    objects: Record<string, string>;
  };
  volatile: {
    ids: number;
    calls: Record<string, { job: Job; query: Query; attempts: number }>;
    /** The object in which a server has last found each layer. */
    descriptors: Record<string, string>;
  };
  messages: { [Type in keyof Queries]: Queries[Type] & { call: string } } & {
    Resolved: { call: string; tag: Tag; known: string | null };
    Uploaded: { call: string };
    Downloaded: { call: string; layer: string | null };
    Decided: { call: string; verdict: Verdict };
    Mark: object;
    Marked: { orphans: string[] };
    Sweep: { object: string };
    Swept: { object: string };
    Delete: { object: string };
  };
  timers: { timeout: string; collect: undefined; sweep: string[] };
  requests: {
    push: { args: { key: string; layer: string }; result: null };
    pull: { args: { key: string }; result: string | null };
    untag: { args: { key: string }; result: null };
  };
  bugs: keyof typeof bugs;
}
