import { readFileSync } from 'node:fs';
import { transform } from 'sucrase';
import * as engine from '../../engine/index.js';
import * as store from './store.js';

/** Changes to a model answer. Each key is a fragment that occurs exactly once, and its value replaces it. */
export type Edits = Readonly<Record<string, string>>;

/** Answers to an exercise, as edits of its model answer. */
export interface Answers {
  /** The exercise whose model answer is edited, if it is another one. */
  readonly model?: string;
  /** Edits that every answer includes. */
  readonly base?: Edits;
  readonly correct: Readonly<Record<string, Edits>>;
  readonly wrong: readonly {
    /** The number of the goal that is meant to detect these answers, counted from 1. */
    readonly goal: number;
    readonly violates: string | RegExp;
    readonly answers: Readonly<Record<string, Edits>>;
  }[];
}

/** Returns the source of an exercise's model answer, with the edits applied in order. */
export function answerTo(exercise: string, edits: Edits = {}): string {
  const model = readFileSync(new URL(`${exercise}/${exercise}.ts`, import.meta.url), 'utf8');
  return Object.entries(edits).reduce(
    (source, [from, to]) => {
      const parts = source.split(from);
      if (parts.length !== 2) throw new Error(`${exercise}.ts: expected "${from}" once, found ${parts.length - 1}`);
      return parts.join(to);
    },
    model.replace('../../../engine/index.js', 'splitbrain'),
  );
}

/** Loads a submission. Like `grade`, this does not check types. */
export function protocolOf(source: string): engine.AnyProtocol {
  const exported: { protocol?: engine.AnyProtocol } = {};
  const { code } = transform(source, { transforms: ['typescript', 'imports'] });
  new Function('exports', 'require', code)(exported, (name: string) => (name === 'splitbrain' ? engine : store));
  return exported.protocol!;
}
