// The edits of the standard library that give a Go program pipes, file modes and reports about its locks.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PERMISSIONS_OFFSET } from '../linux/file-modes.js';
import { LOCK_EVENTS } from './lock-holders.js';
import { editOf, prologues, type OverlayEdit } from './overlay-edit.js';
import { applyEdit } from './overlay.js';

const SYSCALL = `package syscall

import "unsafe"

//go:wasmimport splitbrain net_pipe
func net_pipe() int32

//go:wasmimport splitbrain linux_creation_mode
func linux_creation_mode(mode uint32) Errno

//go:wasmimport splitbrain linux_fchmod
func linux_fchmod(fd int32, mode uint32) Errno

//go:wasmimport splitbrain linux_chmod
//go:noescape
func linux_chmod(directory int32, path unsafe.Pointer, length, mode uint32) Errno

//go:wasmimport splitbrain linux_umask
//go:noescape
func linux_umask(mask uint32, old unsafe.Pointer) Errno

func SplitbrainCreationMode(mode uint32) { linux_creation_mode(mode) }

func SplitbrainChmodat(directory int, path string, mode uint32) error {
	return errnoErr(linux_chmod(int32(directory), unsafe.Pointer(unsafe.StringData(path)), uint32(len(path)), mode))
}

func SplitbrainPermissions(status *Stat_t) uint32 {
	return *(*uint32)(unsafe.Add(unsafe.Pointer(status), ${PERMISSIONS_OFFSET}))
}

func hostChmod(path string, mode uint32) error {
	if path == "" {
		return ENOENT
	}
	directory, name, length := preparePath(path)
	return SplitbrainChmodat(int(directory), unsafe.String(name, length), mode)
}

func hostUmask(mask int) int {
	var old uint32
	linux_umask(uint32(mask), unsafe.Pointer(&old))
	return int(old)
}
`;

const OS = `package os

import "syscall"

// SplitbrainBeforeExit is set by package testing.
var SplitbrainBeforeExit func(status int)

func hostPipe() (*File, *File, error) {
	var ends [2]int
	syscall.Pipe(ends[:])
	return NewFile(uintptr(ends[0]), "|0"), NewFile(uintptr(ends[1]), "|1"), nil
}

func (fs *fileStat) useHostMode() {
	permissions := syscall.SplitbrainPermissions(&fs.sys)
	fs.mode = fs.mode&^ModePerm | FileMode(permissions)&ModePerm
	for i, special := range [...]FileMode{ModeSticky, ModeSetgid, ModeSetuid} {
		if permissions&(0o1000<<i) != 0 {
			fs.mode |= special
		}
	}
	if fs.sys.Filetype == syscall.FILETYPE_UNKNOWN {
		fs.mode |= ModeNamedPipe
	}
}
`;

const SYNC = `package sync

import "unsafe"

// SplitbrainOnLock is set by package testing.
var SplitbrainOnLock func(event, address uint32)

func (m *Mutex) note(event uint32)    { SplitbrainOnLock(event, uint32(uintptr(unsafe.Pointer(m)))) }
func (rw *RWMutex) note(event uint32) { rw.w.note(event) }
`;

/** @param findLeaks the statement that marks the goroutines which no other can wake */
const runtimeFile = (findLeaks: string): string => `package runtime

import _ "unsafe"

//go:linkname splitbrainHasTimers
func splitbrainHasTimers() bool { return timeSleepUntil() != maxWhen }

//go:linkname splitbrainFindLeaks
func splitbrainFindLeaks() { ${findLeaks} }
`;

const FILES = { syscall: SYSCALL, os: OS, sync: SYNC };
const NOTE_CREATION = 'if openmode&O_CREATE != 0 { SplitbrainCreationMode(perm) }';

const EDITS: readonly OverlayEdit[] = [
  editOf('syscall/fs_wasip1', /(== "" \{\n\t\treturn (?:-?\d, )?)EINVAL/g, '$1ENOENT'),
  editOf('os/file_open_wasip1', /syscall\.EINVAL/, 'syscall.ENOENT'),
  // Another edit has already added a statement to this line.
  editOf('syscall/fs_wasip1', /^func Open\(.*?\{/m, `$& ${NOTE_CREATION};`),
  ...prologues('syscall/fs_wasip1', {
    Mkdir: 'SplitbrainCreationMode(perm)',
    Chmod: 'return hostChmod(path, mode)',
    Fchmod: 'return errnoErr(linux_fchmod(int32(fd), mode))',
    setDefaultMode: 'st.Mode = int(SplitbrainPermissions(st)); return',
    Pipe: 'fd[0] = int(net_pipe()); fd[1] = fd[0] + 1; return nil',
  }),
  ...prologues('syscall/syscall_wasip1', { Umask: 'return hostUmask(mask)' }),
  ...prologues('os/stat_wasip1', { fillFileStatFromSys: 'defer fs.useHostMode()' }),
  ...prologues('os/pipe_wasm', { Pipe: 'return hostPipe()' }),
  ...prologues('os/proc', { Exit: 'if SplitbrainBeforeExit != nil { SplitbrainBeforeExit(code) }' }),
  lockEdit('Mutex', 'Lock', `defer $2.note(${LOCK_EVENTS.locked})`),
  lockEdit('Mutex', 'Unlock', `$2.note(${LOCK_EVENTS.unlocked})`),
  lockEdit('RWMutex', 'RLock', `defer $2.note(${LOCK_EVENTS.readLocked})`),
  lockEdit('RWMutex', 'RUnlock', `$2.note(${LOCK_EVENTS.readUnlocked})`),
];

/** Older releases lack these functions, which serve `os.Root`. */
const OPTIONAL_EDITS: readonly OverlayEdit[] = [
  ...prologues('syscall/fs_wasip1', { Openat: NOTE_CREATION }),
  ...prologues('internal/syscall/unix/at_wasip1', {
    Mkdirat: 'syscall.SplitbrainCreationMode(mode)',
    Fchmodat: 'return syscall.SplitbrainChmodat(dirfd, path, mode)',
  }),
];

/** Changes whenever these edits do, for the keys of cached builds. */
export const HOST_RECIPE = [runtimeFile(''), Object.values(FILES), ...EDITS, ...OPTIONAL_EDITS].flat().map(String);

/**
 * Adds pipes, file modes and the hooks for tests to an overlay. Returns false if the release is not as expected.
 * @param source the folder of the standard library
 */
export function addHostEdits(source: string, overlay: Map<string, string>): boolean {
  // The garbage collector can find leaked goroutines since Go 1.26.
  const findsLeaks = readFileSync(join(source, 'runtime', 'mgc.go'), 'utf8').includes('func goroutineLeakGC()');
  const files = { ...FILES, runtime: runtimeFile(findsLeaks ? 'goroutineLeakGC()' : '') };
  for (const [folder, text] of Object.entries(files)) overlay.set(join(source, folder, 'splitbrain_host.go'), text);
  for (const edit of OPTIONAL_EDITS) applyEdit(edit, source, overlay);
  return EDITS.every((edit) => applyEdit(edit, source, overlay));
}

/** @param statement refers to the method's receiver as `$2` */
function lockEdit(type: string, method: string, statement: string): OverlayEdit {
  const header = new RegExp(String.raw`^(func \((\w+) \*${type}\) ${method}\(\) \{)`, 'm');
  return editOf(`sync/${type.toLowerCase()}`, header, `$1 if SplitbrainOnLock != nil { ${statement} };`);
}
