/*
 * The page's version of protocols/figures.ts and protocols/narrations.ts, which the build substitutes for both. The
 * maps start empty and receive only the protocols of the runs that are opened.
 */
import { viewLoaders } from 'virtual:view-loaders';
import type { RunRecord } from '../../engine/index.js';
import { originalInTrace } from '../../engine/protocol/original-name.js';

export const figures = new Map<string, unknown>();
export const overviews = new Map<string, unknown>();
export const narrations = new Map<string, unknown>();

/** Loads the figures and narrations that a run needs. It must finish before the run is shown. */
export async function loadProtocolViews({ header }: Pick<RunRecord, 'header'>): Promise<void> {
  const names = [header, ...(header.layout?.parts ?? [])].map(originalInTrace);
  await Promise.all(
    names.map(async (name) => {
      const views = await viewLoaders.get(name)?.();
      if (views?.figure !== undefined) figures.set(name, views.figure);
      if (views?.overviews !== undefined) overviews.set(name, views.overviews);
      if (views?.narration !== undefined) narrations.set(name, views.narration);
    }),
  );
}
