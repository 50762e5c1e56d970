import { isObject } from '../../report/model/json-object.js';
import { readRun } from './read-run.js';
import type { RunReading } from './run-reading.js';
import { unpackEvents } from './unpack.js';

/** The run that `embedRun` wrote into this page; null for a page without one. */
export async function readEmbeddedRun(page: Document, elementId: string): Promise<RunReading | null> {
  const text = page.getElementById(elementId)?.textContent.trim() ?? '';
  if (text === '') return null;
  let data: unknown;
  try {
    data = JSON.parse(text);
    if (isObject(data) && Array.isArray(data['events']))
      data = { ...data, events: await unpackEvents(data['events'] as readonly unknown[]) };
  } catch (error) {
    return {
      ok: false,
      problem: {
        title: 'The run in this page cannot be read',
        detail: `The file was probably cut short or edited: ${String(error)}`,
      },
    };
  }
  return readRun(data);
}
