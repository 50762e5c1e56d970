// The edits of the standard library that make Go's runtime leaner. They only save time, so a release of Go in
// which one of them does not match runs without it.

import { join } from 'node:path';
import { editOf, prologues, type OverlayEdit } from './overlay-edit.js';
import { applyEdit } from './overlay.js';

/** Growing a stack again is a tenth of the cost of a program that starts a goroutine for each call. */
const KEPT_STACK_BYTES_MAX = 32 * 1024;

const IDLE = `package runtime

// splitbrainIdle waits for work with one call of the host. The poll returns at once if a file is ready, or if the host
// has a goroutine to resume. Those that files and timers wake come first.
func splitbrainIdle(now, pollUntil int64) (*g, bool) {
	if !netpollinited() || pollUntil == 0 && (!netpollAnyWaiters() || len(subs) == 1) {
		return beforeIdle(now, pollUntil)
	}
	delay := int64(-1)
	if pollUntil != 0 {
		delay = max(0, pollUntil-now)
	}
	if list, delta := netpoll(delay); !list.empty() {
		gp := list.pop()
		injectglist(&list)
		netpollAdjustWaiters(delta)
		return gp, false
	}
	if pollUntil != 0 && nanotime() >= pollUntil {
		return nil, true
	}
	gp, _ := beforeIdle(now, pollUntil)
	return gp, true
}
`;

/** With one thread, `findRunnable` need not poll twice, look for work to steal, or give up its processor. */
const IDLE_EDIT = editOf(
  'runtime/proc',
  /^(func findRunnable\([^]*?\tif )(netpollinited\(\) && netpollAnyWaiters\(\) [^]*?\tif )(mp\.spinning \|\| .*)( \{[^]*?:= )beforeIdle\(/m,
  '$1false && $2false && ($3)$4splitbrainIdle(',
);

const EDITS: readonly OverlayEdit[] = [
  ...prologues('runtime/proc', { wakep: 'return' }),
  editOf(
    'runtime/proc',
    / != uintptr\(startingStackSize\) \{/g,
    ` > max(uintptr(startingStackSize), ${KEPT_STACK_BYTES_MAX}) {`,
  ),
  // On one thread, the runtime's atomic loads are plain ones, so they may be inlined.
  editOf('internal/runtime/atomic/atomic_wasm', /^\/\/go:noinline(?=\nfunc Load)/gm, '//'),
  // A lookup in a `sync.Map` would otherwise pass several preemption points, all of which the host ignores.
  editOf('internal/sync/hashtriemap', /"sync\/atomic"/, '"internal/runtime/atomic"'),
];

/** Changes whenever these edits do, for the keys of cached builds. */
export const LEAN_RECIPE = [IDLE, IDLE_EDIT, ...EDITS].flat().map(String);

/** @param source the folder of the standard library */
export function addLeanEdits(source: string, overlay: Map<string, string>): void {
  for (const edit of EDITS) applyEdit(edit, source, overlay);
  if (applyEdit(IDLE_EDIT, source, overlay)) overlay.set(join(source, 'runtime', 'splitbrain_idle.go'), IDLE);
}
