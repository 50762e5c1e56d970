import type { FileContent } from '../live/live-engine.js';
import { readLessonAddress } from '../source/address.js';
import { confirmLeaving } from '../source/browser-storage.js';
import { storedFile, storeFile } from '../source/file-store.js';
import { fileText } from '../source/file-text.js';
import { beginVisit, type Visit } from '../source/visit.js';
import { debuggingView } from '../view/view-mode.js';
import type { Screen } from './screen.js';
import { Teaching } from '../lesson-panel/teaching.js';

interface KeptFile {
  readonly name: string;
  /** The key in the file store, or null if the browser has refused the file. */
  readonly key: number | null;
}

/** The files of this page's visits, so that Back works even if the browser has refused to store them. */
const filesOfVisits = new Map<string, Blob>();

/** Opens a file in a new visit. If the file cannot be read, the present visit stays. */
export async function openDroppedFile(screen: Screen, file: File): Promise<void> {
  const content = await contentOf(screen, file);
  const kept: KeptFile = { name: file.name, key: await storeFile(file) };
  const visit = beginVisit(`#dropped=${encodeURIComponent(file.name)}`);
  visit.note('file', kept);
  screen.engine.enter(visit);
  if (kept.key === null) {
    filesOfVisits.set(visit.id, file);
    confirmLeaving();
  }
  await show(screen, visit, content, 0);
}

export async function reopenFile(screen: Screen, visit: Visit, hash: string): Promise<void> {
  const { name, key } = visit.read<KeptFile>('file')!;
  const stored = key === null ? filesOfVisits.get(visit.id) : await storedFile(key);
  if (stored === undefined) throw new Error(`the browser no longer has ${name}; drop the file again`);
  await show(screen, visit, await contentOf(screen, new File([stored], name)), readLessonAddress(hash)?.index ?? 0);
}

async function contentOf(screen: Screen, file: File): Promise<FileContent> {
  return screen.engine.call('read', await fileText(file), file.name.replace(/\.gz$/i, ''));
}

async function show(screen: Screen, visit: Visit, content: FileContent, step: number): Promise<void> {
  if ('steps' in content) return new Teaching(screen).showLesson(visit, content, step, null);
  if ('events' in content) return screen.showRun(visit, { record: content, mode: debuggingView(content) });
  screen.show(visit, { history: { ...content, check: (...by) => screen.engine.call('checkHistory', ...by) } });
}
