// The edits of the standard library for the executable's path, the user and the time zones. These functions work on Linux,
// but Go's port to WASI returns errors, for which the program would be blamed.

import { join } from 'node:path';
import { COMPUTER, EXEC_PATH } from '../../javascript/globals/process-globals.js';
import { editOf, prologues, type OverlayEdit } from './overlay-edit.js';
import { applyEdit } from './overlay.js';

const SYSCALL = `package syscall

// hostChown follows a stat of the file. The only user owns every file, and may not give one away.
func hostChown(statError error, uid, gid int) error {
	keepsOwner := (uid == -1 || uid == Getuid()) && (gid == -1 || gid == Getgid())
	if statError == nil && !keepsOwner {
		return EPERM
	}
	return statError
}
`;

const TIME = `package time

import "time/tzdata"

func useEmbeddedZones() { tzdata.SplitbrainRegister() }
`;

const FILES = { syscall: SYSCALL, time: TIME };

const EDITS: readonly OverlayEdit[] = [
  ...prologues('os/executable', { Executable: `return "${EXEC_PATH}", nil` }),
  ...prologues('syscall/fs_wasip1', {
    Chown: 'return hostChown(Stat(path, new(Stat_t)), uid, gid)',
    Fchown: 'return hostChown(Fstat(fd, new(Stat_t)), uid, gid)',
    Lchown: 'return hostChown(Lstat(path, new(Stat_t)), uid, gid)',
  }),
  editOf('os/user/lookup_stubs', /os\.Getenv\("USER"\)/, `"${COMPUTER.user.username}"`),
  // Without its `init`, the database of zones is linked only into the programs that ask for a zone.
  editOf('time/tzdata/tzdata', /^func init\(/m, 'func SplitbrainRegister('),
  ...prologues('time/zoneinfo', { LoadLocation: 'useEmbeddedZones()' }),
];

/** Changes whenever these edits do, for the keys of cached builds. */
export const ENVIRONMENT_RECIPE = [Object.values(FILES), ...EDITS].flat().map(String);

/**
 * Adds the executable's path, the user and the time zones to an overlay. Returns false if the release is not as expected.
 * @param source the folder of the standard library
 */
export function addEnvironmentEdits(source: string, overlay: Map<string, string>): boolean {
  for (const [folder, text] of Object.entries(FILES))
    overlay.set(join(source, folder, 'splitbrain_environment.go'), text);
  return EDITS.every((edit) => applyEdit(edit, source, overlay));
}
