import type { NodeId, RequestRef } from 'splitbrain';
import type { bugs } from './bugs.js';

/** Any token of a live session is valid, but only the latest can be refreshed. */
export interface Token {
  session: number;
  serial: number;
}

export interface Session {
  user: string;
  serial: number;
  /** The database's count of writes when it issued the latest token. */
  issuedAt: number;
}

export type Write =
  | { kind: 'create'; user: string; password: string; session: number }
  | { kind: 'rotate'; user: string; token: Token }
  | { kind: 'end'; session: number }
  | { kind: 'reset'; user: string; password: string };

export type Job = { ref: RequestRef<LoginSessions> } & (
  | { kind: 'login'; user: string; password: string; session: number }
  | { kind: 'refresh' | 'validate'; user: string; token: Token }
  | { kind: 'write' }
);

/** `revision` is the number of sessions that had been revoked when the database answered. */
export type Answer = { call: string; revision: number } & (
  | { type: 'Found'; password: string; session: Session | null }
  | { type: 'Written'; result: Token | boolean }
);

export interface LoginSessions {
  durable: {
    boots: number;
    /** The other fields are the database's. */
    passwords: Record<string, string>;
    sessions: Record<number, Session>;
    revoked: number[];
    writes: Set<string>;
    epochs: number;
    /** The servers that may use their caches, and the revision that each has confirmed. */
    subscribers: Record<NodeId, { epoch: number; revision: number }>;
  };
  volatile: {
    held: { to: NodeId; answer: Answer }[];
    /** The other fields are a server's. */
    ids: number;
    jobs: Record<string, Job>;
    cache: Set<number>;
    epoch: number;
    revision: number;
    validUntil: number;
    /** The database's count of writes when this server first reached it. */
    startedAt: number | null;
  };
  messages: {
    Find: { call: string; user: string; session: number };
    Found: { call: string; revision: number; password: string; session: Session | null };
    Write: { call: string; write: Write };
    Written: { call: string; revision: number; result: Token | boolean };
    Poll: { boot: number; sentAt: number; epoch: number; revision: number };
    Revoked: { boot: number; sentAt: number; epoch: number; revision: number; sessions: number[]; writes: number };
  };
  timers: { poll: undefined; drop: NodeId; hashed: { ref: RequestRef<LoginSessions>; write: Write } };
  requests: {
    login: { args: { key: string; password: string; device: number }; result: Token | false };
    validate: { args: { key: string; token: Token }; result: boolean };
    refresh: { args: { key: string; token: Token }; result: Token | false };
    logout: { args: { key: string; token: Token }; result: true };
    resetPassword: { args: { key: string; password: string }; result: true };
  };
  bugs: keyof typeof bugs;
}
