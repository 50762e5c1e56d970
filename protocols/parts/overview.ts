import type { Message } from '../../engine/index.js';
import type { PicturedNode } from './figure.js';

/** What a textbook draws of a whole system, where the figures of single nodes do not show it. */
export type Overview = RingOverview | GraphsOverview;

/** Places on the ring are shares of a turn, from 0 at the top to 1, clockwise. */
export interface RingOverview {
  readonly kind: 'ring';
  /** Rising. Each has the arc from the place before it. */
  readonly places: readonly { readonly at: number; readonly owner: string }[];
  readonly keys: readonly { readonly at: number; readonly name: string; readonly keptBy: readonly string[] }[];
}

export interface GraphsOverview {
  readonly kind: 'graphs';
  readonly graphs: readonly Graph[];
  /** Is said where there is no graph. */
  readonly whyNone: string;
}

/** Things that come from one another, such as the versions of a key. */
export interface Graph {
  readonly name: string;
  /** Each after those that it comes from. */
  readonly items: readonly GraphItem[];
}

export interface GraphItem {
  readonly text: string;
  /** In small letters below the text. */
  readonly detail: string;
  /** Places in `items` of those that it comes from directly. */
  readonly from: readonly number[];
  /** What nothing has come from yet has a solid line. */
  readonly isLatest: boolean;
}

/** The system at one instant. */
export interface PicturedSystem<P> {
  readonly nodes: readonly PicturedNode<P>[];
  /** The messages of a type that were sent lately, the oldest first. */
  sent<Type extends string>(type: Type): readonly Extract<Message<P>, { readonly type: Type }>[];
}

/** By the names that a page offers them under. */
export type OverviewsOf<P> = Readonly<Record<string, (system: PicturedSystem<P>) => Overview>>;
