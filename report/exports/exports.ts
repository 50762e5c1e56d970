import type { RunModel } from '../model/run-model.js';
import { etcdTraceText } from './etcd-trace.js';
import { itfText } from './itf.js';
import { mermaidText } from './mermaid.js';
import { perfettoText } from './perfetto.js';
import { shivizText } from './shiviz.js';
import type { Stretch } from './stretch.js';
import { runPicture } from '../html/run-picture.js';

/** A form in which other programs take a run. */
export interface RunExport {
  readonly says: string;
  /** Ending of a file's name. */
  readonly ending: string;
  readonly type: string;
  /** True: nothing can be written of a trace without the states of nodes. */
  readonly needsStates?: true;
  /** True: the other program rejects a file without events. */
  readonly needsEvents?: true;
  /** The only protocol whose runs it can tell. */
  readonly protocol?: string;
  /** In pieces where it may be longer than a string can be. */
  text(model: RunModel, stretch: Stretch): string | readonly string[];
}

/** By the names that `splitbrain export --to` takes. */
export const EXPORTS = {
  svg: { says: 'a picture of the messages, for a paper', ending: 'svg', type: 'image/svg+xml', text: runPicture },
  mermaid: {
    says: 'a sequence diagram for an issue (Mermaid)',
    ending: 'mmd',
    type: 'text/plain',
    text: mermaidText,
  },
  perfetto: {
    says: 'a trace for ui.perfetto.dev and chrome://tracing',
    ending: 'json',
    type: 'application/json',
    text: perfettoText,
  },
  shiviz: {
    says: 'a log with vector clocks for ShiViz',
    ending: 'log',
    type: 'text/plain',
    needsEvents: true,
    text: shivizText,
  },
  itf: {
    says: 'all states, for tools that read the traces of Apalache and Quint',
    ending: 'itf.json',
    type: 'application/json',
    needsStates: true,
    text: itfText,
  },
  'etcd-trace': {
    says: 'the lines that the trace validation of etcd-io/raft reads',
    ending: 'ndjson',
    type: 'application/x-ndjson',
    needsStates: true,
    protocol: 'raft',
    text: etcdTraceText,
  },
} as const satisfies Readonly<Record<string, RunExport>>;

/** Would this export have no events, although the other program needs some? */
export function isEmptyFor({ needsEvents }: RunExport, { events }: RunModel, { from, until }: Stretch): boolean {
  return needsEvents === true && !events.some(({ node, time }) => node !== null && time >= from && time <= until);
}
