import type { HandAction } from '../../engine/index.js';

/** What a page does to a message in flight, which it knows by the event that sent it. */
export type MessageAction =
  | { readonly do: 'deliver' | 'lose' | 'double'; readonly sentBy: number }
  | { readonly do: 'delay'; readonly sentBy: number; readonly until: number };

export type PageAction = MessageAction | Exclude<HandAction, { readonly message: string }>;
