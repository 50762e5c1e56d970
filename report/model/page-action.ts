import type { HandAction } from '../../engine/index.js';

/** An action on an in-flight message in the visualizer. The message is identified by its send event. */
export type MessageAction =
  | { readonly do: 'deliver' | 'lose' | 'double'; readonly sentBy: number }
  | { readonly do: 'delay'; readonly sentBy: number; readonly until: number };

export type PageAction = MessageAction | Exclude<HandAction, { readonly message: string }>;
