import type { Plain } from '../protocol/shape.js';

/** One thing that a replica's document has, and another's lacks. */
export type DocumentPart = { readonly path: readonly (string | number)[] } & (
  | { readonly kind: 'value'; readonly value: Plain }
  /** The list at `path` has at least `count` copies of the value, the last of them at `index`. */
  | { readonly kind: 'element'; readonly value: Plain; readonly index: number; readonly count: number }
  /** In the list at `path`, the value comes before `later`. */
  | { readonly kind: 'order'; readonly value: Plain; readonly later: Plain }
  /** The string at `path` has the passage `value`. */
  | { readonly kind: 'text'; readonly value: string }
);

/** The first difference of two documents. A side is undefined if it merely lacks the part that the other has. */
export type Difference = readonly [DocumentPart | undefined, DocumentPart | undefined];

/** The reason why a check of convergence has failed. */
export type DocumentFinding =
  | { readonly kind: 'diverged'; readonly nodes: readonly [string, string]; readonly difference: Difference }
  | { readonly kind: 'lost'; readonly value: Plain };

/** Lets an explanation see the documents of replicas. */
export interface DocumentObserver {
  /** With this function, the documents are read after every step, which an ordinary run cannot afford. */
  readonly onRead: ((event: number, node: string, document: Plain) => void) | undefined;
  /** Called for every comparison that fails. The last one is the violation. */
  onFinding(finding: DocumentFinding): void;
}
