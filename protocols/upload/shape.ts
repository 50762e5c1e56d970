import type { Node, NodeId, RequestOutcome, Session } from '../../engine/index.js';
import type { KeyValueDatum } from '../parts/key-value.js';

export type Endpoint = Node<Upload>;

/** A range of a file. File contents are not simulated, so a range stands for the bytes in it. */
export interface ByteRange {
  readonly offset: number;
  bytes: number;
}

/** A file, and the write that the server makes once it has the whole file. */
export interface File {
  readonly key: string;
  readonly value: KeyValueDatum;
  readonly bytes: number;
  readonly session: Session | null;
}

/** An upload at a device. */
export interface Transfer {
  readonly file: File;
  /** The reference of the latest attempt of the client's request. */
  ref: string;
  /** `asking`: the device does not know which parts the server has. */
  phase: 'asking' | 'sending' | 'completing';
  /** True once the server has confirmed that the upload exists. */
  isCreated: boolean;
  /** True once the device has sent `Complete`. From then on, the write may have been made. */
  mayBeWritten: boolean;
  /** The parts that remain to be sent, in order. */
  parts: (ByteRange & { readonly number: number })[];
  /** The bytes of the first remaining part that have been sent. */
  partProgress: number;
  /** All bytes sent, including those sent more than once. */
  bytesSent: number;
}

/** An upload at the server. */
export interface StoredUpload {
  readonly device: NodeId;
  readonly file: File;
  /** The complete parts, by number. */
  readonly parts: Map<number, ByteRange>;
  /** `open` until `Complete` arrives, then `writing` until the backend's outcome is known. */
  state: 'open' | 'writing' | RequestOutcome;
}

/** The shape of an upload server and its devices. */
export interface Upload {
  options: {
    /** The size of a file if the request has no `bytes` argument. */
    fileBytes: number;
    /** The size of a part. With null, the file is a single part, so a broken upload restarts from the beginning. */
    partBytes: number | null;
    /** The bytes in one message, which set the resolution of the simulation. */
    chunkBytes: number;
    /** The speed of each device's uplink. */
    bytesPerSecond: number;
    /** The time after which a device abandons an upload. */
    abandonMs: number;
    /** The time without activity after which the server deletes an upload. */
    expireMs: number;
    /** The timeout of a call to the store. */
    timeoutMs: number;
  };
  durable: { uploads: Map<string, StoredUpload> };
  volatile: {
    /** At a device, the uploads in progress, oldest first. */
    transfers: Map<string, Transfer>;
    /** At a device, true while a chunk occupies the uplink. */
    isSending: boolean;
    /** At the server, the received range of the part that each upload is sending. */
    receiving: Map<string, ByteRange>;
  };
  messages: {
    Create: { id: string; file: File };
    ListParts: { id: string };
    Parts: { id: string; numbers: number[] };
    Chunk: { id: string; part: number; range: ByteRange; isLast: boolean };
    Complete: { id: string };
    Completed: { id: string; outcome: RequestOutcome };
    NoSuchUpload: { id: string };
  };
  timers: { uplink: void; abandon: string; expire: string };
  requests: { write: { args: { key: string; value: KeyValueDatum; bytes?: number }; result: null } };
  ports: { store: { upload: string } | { ref: string } };
  bugs: 'resumes-from-first-byte';
}
