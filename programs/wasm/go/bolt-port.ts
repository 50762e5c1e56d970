import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isInside, type GoPackage } from './go-packages.js';

const PLATFORM_FILE = 'bolt_unix.go';
const SIZES_FILE = 'bolt_amd64.go';
/** WebAssembly has pages of 64 KiB. The call stays, because it may be the file's only use of the import. */
const PAGE_SIZE = ['os.Getpagesize()', '(4096 + 0*os.Getpagesize())'] as const;

/** @param flock the signature of that function, which differs between versions */
const lockCode = (flock: string): string => `
import (
	"io"
	"os"
	"time"
	"unsafe"
)

type heldLock struct {
	file      *os.File
	exclusive bool
}

// A node has one process, so these are all the locks on its disk. Closing a file releases its lock.
var heldLocks []heldLock

func takeLock(wanted heldLock) bool {
	target, _ := wanted.file.Stat()
	var open []heldLock
	for _, held := range heldLocks {
		if info, err := held.file.Stat(); err == nil {
			if os.SameFile(info, target) && (held.exclusive || wanted.exclusive) {
				return false
			}
			open = append(open, held)
		}
	}
	heldLocks = append(open, wanted)
	return true
}

${flock}
	const pause = 50 * time.Millisecond
	for waited := pause; !takeLock(heldLock{db.file, exclusive}); waited += pause {
		if timeout != 0 && waited > timeout {
			return ErrTimeout
		}
		time.Sleep(pause)
	}
	return nil
}

func funlock(*DB) error { return nil }
`;

const MAPPING_CODE = `
// The mapping is a buffer that follows the writes. InitialMmapSize is often many gigabytes, so the buffer may start
// smaller and move. Open transactions can keep reading the old one, because Bolt never overwrites their pages.
func mmap(db *DB, size int) error {
	info, err := db.file.Stat()
	if err != nil {
		return err
	}
	length := int(info.Size()) + 1<<20
	if length > size {
		length = size
	}
	first := newMapping(db, length)
	db.datasz = size
	db.ops.writeAt = func(bytes []byte, offset int64) (int, error) {
		count, err := db.file.WriteAt(bytes, offset)
		if old, end := db.dataref, int(offset)+count; end > len(old) {
			copy(newMapping(db, 2*end), old)
		}
		copy(db.dataref[offset:], bytes[:count])
		// The pointers to the two meta pages stay in the first buffer.
		if int(offset) < 2*db.pageSize {
			copy(first[offset:], bytes[:count])
		}
		return count, err
	}
	if _, err := db.file.ReadAt(first, 0); err != io.EOF {
		return err
	}
	return nil
}

// The spare byte keeps a pointer to an empty value at the very end valid for the garbage collector.
func newMapping(db *DB, length int) []byte {
	db.dataref = make([]byte, length, length+1)
	*(**byte)(unsafe.Pointer(&db.data)) = &db.dataref[0]
	return db.dataref
}

func munmap(db *DB) error {
	db.dataref, db.data, db.datasz = nil, nil, 0
	return nil
}
`;

const NO_MEMORY_LOCKS = `
func mlock(*DB, int) error   { return nil }
func munlock(*DB, int) error { return nil }
`;

/**
 * Returns the files, by their paths, with which Bolt runs in a build of the files for WASI. Bolt is recognized by its
 * platform file, because boltdb/bolt, bbolt and their forks have many import paths.
 */
export function boltPort(packages: readonly GoPackage[]): Map<string, string> {
  const files = new Map<string, string>();
  for (const { Dir: root, Name, GoFiles: names = [] } of packages) {
    if (root === undefined || !names.includes(PLATFORM_FILE)) continue;
    const flock = /^func flock\(db \*DB, .*\{/m.exec(readFileSync(join(root, PLATFORM_FILE), 'utf8'));
    if (flock === null) continue;
    for (const { Dir = '', GoFiles = [], IgnoredGoFiles = [] } of packages) {
      if (!isInside(Dir, root)) continue;
      const read = (name: string): string => readFileSync(join(Dir, name), 'utf8');
      if (IgnoredGoFiles.includes(SIZES_FILE)) files.set(join(Dir, 'bolt_wasm.go'), read(SIZES_FILE));
      for (const name of GoFiles.filter((one) => read(one).includes(PAGE_SIZE[0])))
        files.set(join(Dir, name), read(name).replaceAll(...PAGE_SIZE));
    }
    files.set(join(root, PLATFORM_FILE), `package ${Name}\n${lockCode(flock[0])}${MAPPING_CODE}`);
    files.set(join(root, 'mlock_unix.go'), `package ${Name}\n${NO_MEMORY_LOCKS}`);
  }
  return files;
}
