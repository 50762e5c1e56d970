import { topicOf, type Draft } from './caption.js';

/** The sentence of a stop, and the definitions of the words that it is the first to use. */
export interface StopText {
  readonly text: string;
  readonly note?: string;
}

const ORDINALS = ['second', 'third', 'fourth', 'fifth'];

/** Chooses the captions at which a presenter stops, and makes sure that each of them says something new. */
export class StopChooser {
  /** The number of stops that have had each sentence. */
  private readonly told = new Map<string, number>();
  private readonly routineTopics = new Set<string>();
  private readonly undefinedWords: Map<string, string>;

  /** @param glossary the definitions to give, by word */
  constructor(glossary: Readonly<Record<string, string>>) {
    this.undefinedWords = new Map(Object.entries(glossary));
  }

  /**
   * Returns the words of a stop, or null if the caption is none. Call it once for each caption, in order.
   *
   * @param isFirst true if no caption since the latest fault has had the draft's topic
   */
  choose(draft: Draft, isFirst: boolean): StopText | null {
    const { text, kind, topic, isDecisive } = draft;
    if (!isFirst && !this.isNewRoutine(draft)) return null;
    const earlier = this.told.get(text) ?? 0;
    // A second crash of the same node matters although its sentence is not new, but a second vote does not.
    const mayRecur = kind !== 'violation' && (topic === undefined || isDecisive === true);
    if (earlier > 0 && !mayRecur) return null;
    this.told.set(text, earlier + 1);
    if (earlier > 0) return { text: `${text} (${repetition(earlier)})` };
    const note = this.definitionsFor(text);
    return note === '' ? { text } : { text, note };
  }

  /** An audience has to see each of a protocol's routine steps once. */
  private isNewRoutine({ text, kind, topic }: Draft): boolean {
    if (topic !== null || kind !== 'protocol' || this.routineTopics.has(topicOf(text))) return false;
    this.routineTopics.add(topicOf(text));
    return true;
  }

  private definitionsFor(text: string): string {
    const words = text.toLowerCase().match(/\p{L}+/gu) ?? [];
    return words
      .flatMap((word) => {
        const definition = this.undefinedWords.get(word);
        this.undefinedWords.delete(word);
        return definition === undefined ? [] : `${definition}.`;
      })
      .join(' ');
  }
}

function repetition(earlier: number): string {
  const ordinal = ORDINALS[earlier - 1];
  return ordinal === undefined ? `${earlier + 1} times so far` : `for the ${ordinal} time`;
}
