// The Go code below Linux's package syscall. It decodes each raw system call, and passes it on to the package syscall of
// WASI or to `LinuxCalls`.

import { COMPUTER } from '../../../javascript/globals/process-globals.js';
import { PAGE_BYTES } from '../../../system/fs/regular-file.js';
import { FIRST_POLLABLE } from '../../sockets/socket-calls.js';
import { MEMORY_MB_MAX } from '../../wasi/linear-memory.js';

/** Each import returns an error number. */
const IMPORTS = [
  'linux_refuse(text unsafe.Pointer, size int32)',
  'linux_ignore(text unsafe.Pointer, size int32)',
  'linux_flock(fd, operation int32)',
  'linux_lock_range(fd, command int32, lock unsafe.Pointer)',
  'linux_dup(fd int32, result unsafe.Pointer)',
  'linux_flags(fd int32, result unsafe.Pointer)',
  'linux_statfs(result unsafe.Pointer)',
  'linux_fallocate(fd, mode int32, offset, length int64)',
  'linux_mmap(fd, protection, flags int32, offset, length int64, address, reserved uint32)',
  'linux_munmap(address uint32, length int64)',
  'linux_mremap(old uint32, oldLength, length int64, address, reserved uint32)',
  'linux_madvise(address uint32, advice int32)',
  'linux_msync(address uint32, length int64, fd unsafe.Pointer)',
  'random_get(data unsafe.Pointer, size int32)',
  'clock_time_get(clock int32, precision int64, result unsafe.Pointer)',
  'signal_handle(signal, isHandled int32)',
];

/** These replace the entry points of both syscall and golang.org/x/sys/unix. `call` is the function that does the work. */
export function entryPoints(call: string, errno: string): string {
  const [three, six] = ['trap, a1, a2, a3', 'trap, a1, a2, a3, a4, a5, a6'];
  // The directive moves the arguments to the heap, because a stack may move during the call.
  const define = (name: string, parameters: string, rest: string): string =>
    `//go:uintptrescapes\nfunc ${name}(${parameters} uintptr) (r1, r2 uintptr, err ${errno}) { return ${call}(${parameters}${rest}) }\n`;
  return ['Syscall', 'RawSyscall']
    .map((name) => define(name, three, ', 0, 0, 0') + define(`${name}6`, six, ''))
    .join('');
}

/** A function of this file replaces the function of Go's package that has the same name. */
export const SYSTEM_CALLS = `package syscall

import (
	wasi "syscall"
	"time"
	"unsafe"
)

${IMPORTS.map((one) => `//go:wasmimport splitbrain ${one.split('(')[0]}\n//go:noescape\nfunc ${one} Errno`).join('\n\n')}

//go:linkname reserveMemory runtime.splitbrainReserve
func reserveMemory(size uintptr) uintptr

//go:linkname releaseMemory runtime.splitbrainRelease
func releaseMemory(address, size uintptr)

type Conn = wasi.Conn
type RawConn = wasi.RawConn

func Getenv(key string) (string, bool) { return wasi.Getenv(key) }
func Setenv(key, value string) error   { return wasi.Setenv(key, value) }
func Unsetenv(key string) error        { return wasi.Unsetenv(key) }
func Clearenv()                        { wasi.Clearenv() }
func Environ() []string                { return wasi.Environ() }
func Exit(code int)                    { wasi.Exit(code) }
func Getpagesize() int                 { return pageBytes }
func gettimeofday(tv *Timeval) Errno   { return errnoOf(wasi.Gettimeofday(tv)) }

${entryPoints('systemCall', 'Errno')}
func rawSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, _ = systemCall(trap, a1, a2, a3, 0, 0, 0)
	return
}

const pageBytes, firstSocket = ${PAGE_BYTES}, ${FIRST_POLLABLE}

// The names that only golang.org/x/sys/unix has.
const fOfdGetlk, fOfdSetlk, fOfdSetlkw, sysGetrandom, sysFaccessat2 = 36, 37, 38, 318, 439

// notMine is the result of a group of calls for a number that belongs to another group.
const notMine = Errno(1 << 16)

type arguments [6]uintptr

func systemCall(trap, a1, a2, a3, a4, a5, a6 uintptr) (uintptr, uintptr, Errno) {
	for _, group := range [...]func(uintptr, arguments) (int, error){descriptorCall, pathCall, memoryCall, processCall, socketCall} {
		if result, err := group(trap, arguments{a1, a2, a3, a4, a5, a6}); err == nil || err == Errno(0) {
			return uintptr(result), 0, 0
		} else if err != notMine {
			return ^uintptr(0), 0, errnoOf(err)
		}
	}
	if trap < uintptr(len(callNames)) {
		panic(refuse("the system call " + callNames[trap]))
	}
	panic(refuse("the system call number " + decimal(trap)))
}

func refuse(what string) error {
	return linux_refuse(unsafe.Pointer(unsafe.StringData(what)), int32(len(what)))
}

// ignore lists something as not checked.
func ignore(what string) error {
	return linux_ignore(unsafe.Pointer(unsafe.StringData(what)), int32(len(what)))
}

func decimal(n uintptr) string {
	if n < 10 {
		return string(rune('0' + n))
	}
	return decimal(n/10) + decimal(n%10)
}

func errnoOf(err error) Errno {
	errno, _ := err.(Errno)
	return errno
}

func at[T any](address uintptr) *T         { return (*T)(unsafe.Pointer(address)) }
func bytesAt(address, size uintptr) []byte { return unsafe.Slice(at[byte](address), size) }

func stringAt(address uintptr) string {
	size := uintptr(0)
	for *at[byte](address + size) != 0 {
		size++
	}
	return string(bytesAt(address, size))
}

func pathAt(directory, address uintptr) string {
	path := stringAt(address)
	if int32(directory) != _AT_FDCWD && (path == "" || path[0] != '/') {
		panic(refuse("a system call with a path that is relative to a descriptor"))
	}
	return path
}

func descriptorCall(trap uintptr, a arguments) (int, error) {
	fd := int(a[0])
	var status wasi.Stat_t
	switch trap {
	case SYS_READ:
		return wasi.Read(fd, bytesAt(a[1], a[2]))
	case SYS_WRITE:
		return wasi.Write(fd, bytesAt(a[1], a[2]))
	case SYS_PREAD64:
		return wasi.Pread(fd, bytesAt(a[1], a[2]), int64(a[3]))
	case SYS_PWRITE64:
		return wasi.Pwrite(fd, bytesAt(a[1], a[2]), int64(a[3]))
	case SYS_WRITEV:
		return wasi.Write(fd, gather(unsafe.Slice(at[Iovec](a[1]), a[2])))
	case SYS_PWRITEV:
		return wasi.Pwrite(fd, gather(unsafe.Slice(at[Iovec](a[1]), a[2])), int64(a[3]))
	case SYS_LSEEK:
		offset, err := wasi.Seek(fd, int64(a[1]), int(a[2]))
		return int(offset), err
	case SYS_CLOSE:
		return 0, wasi.Close(fd)
	case SYS_DUP:
		return duplicate(fd)
	case SYS_FSYNC, SYS_FDATASYNC:
		return 0, wasi.Fsync(fd)
	case SYS_FTRUNCATE:
		return 0, wasi.Ftruncate(fd, int64(a[1]))
	case SYS_FCHMOD:
		return 0, wasi.Fchmod(fd, uint32(a[1]))
	case SYS_FALLOCATE:
		return 0, linux_fallocate(int32(fd), int32(a[1]), int64(a[2]), int64(a[3]))
	case SYS_FSTAT:
		err := wasi.Fstat(fd, &status)
		*at[Stat_t](a[1]) = *wasi.SplitbrainStat(&status)
		return 0, err
	case SYS_FSTATFS:
		if err := wasi.Fstat(fd, &status); err != nil {
			return 0, err
		}
		return 0, linux_statfs(unsafe.Pointer(a[1]))
	case SYS_FADVISE64, SYS_READAHEAD, SYS_SYNC_FILE_RANGE:
		// These are hints. Even sync_file_range makes nothing durable, as its manual page warns.
		return 0, wasi.Fstat(fd, &status)
	case SYS_FLOCK:
		return 0, acquire(a[1]&LOCK_NB == 0, func() Errno { return linux_flock(int32(fd), int32(a[1]&^LOCK_NB)) })
	case SYS_FCNTL:
		return control(fd, a[1], a[2])
	case SYS_IOCTL:
		if a[1] == TCGETS || a[1] == TIOCGWINSZ {
			return 0, ENOTTY
		}
		panic(refuse("the ioctl request " + decimal(a[1])))
	}
	return 0, notMine
}

func duplicate(fd int) (int, error) {
	if fd >= firstSocket {
		return wasi.Dup(fd)
	}
	var other int32
	errno := linux_dup(int32(fd), unsafe.Pointer(&other))
	return int(other), errno
}

func gather(vectors []Iovec) (all []byte) {
	for _, vector := range vectors {
		all = append(all, unsafe.Slice(vector.Base, vector.Len)...)
	}
	return
}

// Only another goroutine can release the lock, because a node has one process.
func acquire(waits bool, try func() Errno) Errno {
	for {
		if errno := try(); errno != EAGAIN || !waits {
			return errno
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func control(fd int, command, argument uintptr) (int, error) {
	switch command {
	case F_GETLK, F_SETLK, F_SETLKW, fOfdGetlk, fOfdSetlk, fOfdSetlkw:
		try := func() Errno { return linux_lock_range(int32(fd), int32(command), unsafe.Pointer(argument)) }
		return 0, acquire(command == F_SETLKW || command == fOfdSetlkw, try)
	case F_GETFD:
		return FD_CLOEXEC, nil
	case F_SETFD:
		return 0, nil
	case F_DUPFD, F_DUPFD_CLOEXEC:
		if argument <= 3 {
			return duplicate(fd)
		}
	case F_GETFL, F_SETFL:
		flags, errno := uint32(O_RDWR|O_NONBLOCK), Errno(0)
		if fd < firstSocket {
			errno = linux_flags(int32(fd), unsafe.Pointer(&flags))
		}
		if errno != 0 || command == F_GETFL {
			return int(flags), errno
		}
		if argument&O_DIRECT != 0 {
			ignore("O_DIRECT")
		}
		if (argument^uintptr(flags))&(O_APPEND|O_ASYNC) == 0 {
			return 0, wasi.SetNonblock(fd, argument&O_NONBLOCK != 0)
		}
	}
	panic(refuse("the fcntl command " + decimal(command) + " with the argument " + decimal(argument)))
}

func pathCall(trap uintptr, a arguments) (int, error) {
	var status wasi.Stat_t
	switch trap {
	case SYS_OPENAT:
		return wasi.Open(pathAt(a[0], a[1]), int(a[2]), uint32(a[3]))
	case SYS_MKDIRAT:
		return 0, wasi.Mkdir(pathAt(a[0], a[1]), uint32(a[2]))
	case SYS_UNLINKAT:
		if a[2] == _AT_REMOVEDIR {
			return 0, wasi.Rmdir(pathAt(a[0], a[1]))
		}
		return 0, wasi.Unlink(pathAt(a[0], a[1]))
	case SYS_RENAMEAT:
		return 0, wasi.Rename(pathAt(a[0], a[1]), pathAt(a[2], a[3]))
	case SYS_LINKAT:
		return 0, wasi.Link(pathAt(a[0], a[1]), pathAt(a[2], a[3]))
	case SYS_SYMLINKAT:
		return 0, wasi.Symlink(stringAt(a[0]), pathAt(a[1], a[2]))
	case SYS_READLINKAT:
		return wasi.Readlink(pathAt(a[0], a[1]), bytesAt(a[2], a[3]))
	case SYS_TRUNCATE:
		return 0, wasi.Truncate(stringAt(a[0]), int64(a[1]))
	case SYS_CHDIR:
		return 0, wasi.Chdir(stringAt(a[0]))
	case SYS_GETCWD:
		path, err := wasi.Getwd()
		return copy(bytesAt(a[0], a[1]), path+"\\x00"), err
	case SYS_FACCESSAT, sysFaccessat2:
		return 0, wasi.Stat(pathAt(a[0], a[1]), &status)
	case SYS_FCHMODAT:
		return 0, wasi.Chmod(pathAt(a[0], a[1]), uint32(a[2]))
	case SYS_UTIMENSAT:
		if a[1] != 0 && a[2] != 0 && a[3] == 0 {
			return 0, wasi.UtimesNano(pathAt(a[0], a[1]), at[[2]Timespec](a[2])[:])
		}
	case SYS_NEWFSTATAT:
		stat := wasi.Stat
		if a[3]&_AT_SYMLINK_NOFOLLOW != 0 {
			stat = wasi.Lstat
		}
		err := stat(pathAt(a[0], a[1]), &status)
		*at[Stat_t](a[2]) = *wasi.SplitbrainStat(&status)
		return 0, err
	case SYS_STAT:
		return 0, Stat(stringAt(a[0]), at[Stat_t](a[1]))
	case SYS_LSTAT:
		return 0, Lstat(stringAt(a[0]), at[Stat_t](a[1]))
	case SYS_STATFS:
		if err := wasi.Stat(stringAt(a[0]), &status); err != nil {
			return 0, err
		}
		return 0, linux_statfs(unsafe.Pointer(a[1]))
	}
	return 0, notMine
}

// A mapping that could never fit into the node's memory, such as etcd's of 10 GB, gets memory only for its start. That is
// enough while the file is no larger, because nothing may be read beyond the end of a file.
func reservedBytes(length uintptr) uintptr {
	if length >= ${MEMORY_MB_MAX}<<20 {
		return ${MEMORY_MB_MAX / 4}<<20
	}
	return (length + pageBytes - 1) &^ (pageBytes - 1)
}

func memoryCall(trap uintptr, a arguments) (int, error) {
	switch trap {
	case SYS_MMAP:
		if a[1] == 0 || a[5]%pageBytes != 0 {
			return 0, EINVAL
		}
		size := reservedBytes(a[1])
		address := reserveMemory(size)
		errno := linux_mmap(int32(a[4]), int32(a[2]), int32(a[3]), int64(a[5]), int64(a[1]), uint32(address), uint32(size))
		if errno != 0 {
			releaseMemory(address, size)
		}
		return int(address), errno
	case SYS_MUNMAP:
		errno := linux_munmap(uint32(a[0]), int64(a[1]))
		releaseMemory(a[0], reservedBytes(a[1]))
		return 0, errno
	case SYS_MREMAP:
		if mayMove := a[3] == 1; mayMove && a[2] != 0 {
			size := reservedBytes(a[2])
			address := reserveMemory(size)
			errno := linux_mremap(uint32(a[0]), int64(a[1]), int64(a[2]), uint32(address), uint32(size))
			releaseMemory(a[0], reservedBytes(a[1]))
			return int(address), errno
		}
	case SYS_MSYNC:
		if a[2]&MS_SYNC != 0 && a[2]&MS_ASYNC != 0 {
			return 0, EINVAL
		}
		fd := int32(-1)
		if errno := linux_msync(uint32(a[0]), int64(a[1]), unsafe.Pointer(&fd)); fd < 0 || a[2]&MS_SYNC == 0 {
			return 0, errno
		}
		return 0, wasi.Fsync(int(fd))
	case SYS_MADVISE:
		return 0, linux_madvise(uint32(a[0]), int32(a[2]))
	case SYS_MLOCK, SYS_MUNLOCK, SYS_MLOCKALL, SYS_MUNLOCKALL:
		return 0, nil
	}
	return 0, notMine
}

var (
	umask  = 0o22
	limits = map[uintptr]Rlimit{RLIMIT_NOFILE: {1 << 20, 1 << 20}}
)

func processCall(trap uintptr, a arguments) (int, error) {
	switch trap {
	case SYS_GETPID, SYS_GETTID:
		return wasi.Getpid(), nil
	case SYS_GETPPID:
		return wasi.Getppid(), nil
	case SYS_GETUID, SYS_GETEUID, SYS_GETGID, SYS_GETEGID:
		return wasi.Getuid(), nil
	case SYS_UMASK:
		old := umask
		umask = int(a[0] & 0o777)
		return old, nil
	case SYS_KILL:
		return 0, wasi.Kill(int(a[0]), Signal(a[1]))
	case SYS_RT_SIGACTION:
		if restoresDefault := a[1] != 0 && *at[uintptr](a[1]) == 0 && a[2] == 0; restoresDefault {
			return 0, signal_handle(int32(a[0]), 0)
		}
	case SYS_GETRLIMIT:
		return 0, limit(a[0], nil, at[Rlimit](a[1]))
	case SYS_SETRLIMIT:
		return 0, limit(a[0], at[Rlimit](a[1]), nil)
	case SYS_PRLIMIT64:
		return 0, limit(a[1], at[Rlimit](a[2]), at[Rlimit](a[3]))
	case SYS_GETRUSAGE:
		// Code takes no virtual time.
		*at[Rusage](a[1]) = Rusage{}
		return 0, nil
	case SYS_CLOCK_GETTIME:
		*at[Timespec](a[1]) = NsecToTimespec(timeOn(a[0]))
		return 0, nil
	case SYS_GETTIMEOFDAY:
		return 0, gettimeofday(at[Timeval](a[0]))
	case SYS_NANOSLEEP:
		time.Sleep(time.Duration(at[Timespec](a[0]).Nano()))
		return 0, nil
	case SYS_SYSINFO:
		*at[Sysinfo_t](a[0]) = Sysinfo_t{Uptime: timeOn(1) / 1e9, Totalram: ${COMPUTER.memoryBytes}, Freeram: ${COMPUTER.freeBytes}, Procs: 1, Unit: 1}
		return 0, nil
	case SYS_UNAME:
		host, err := wasi.Sysctl("kern.hostname")
		*at[Utsname](a[0]) = Utsname{}
		for i, field := range [...]string{"Linux", host, "6.1.0", "#1 SMP", "x86_64", "(none)"} {
			copy(at[[6][65]byte](a[0])[i][:64], field)
		}
		return 0, err
	case SYS_SCHED_GETAFFINITY:
		clear(bytesAt(a[2], a[1]))
		*at[byte](a[2]) = 1
		return 8, nil
	case sysGetrandom:
		return int(a[1]), random_get(unsafe.Pointer(a[0]), int32(a[1]))
	}
	return 0, notMine
}

func limit(resource uintptr, wanted, old *Rlimit) error {
	current, isSet := limits[resource]
	if !isSet {
		current = Rlimit{^uint64(0), ^uint64(0)}
	}
	if old != nil {
		*old = current
	}
	switch {
	case wanted == nil || *wanted == current:
		return nil
	case wanted.Cur > wanted.Max:
		return EINVAL
	case wanted.Max > current.Max:
		return EPERM
	}
	limits[resource] = *wanted
	return ignore("setrlimit")
}

func timeOn(clock uintptr) (nanoseconds int64) {
	const realtime, processCPU, threadCPU, realtimeCoarse = 0, 2, 3, 5
	switch clock {
	case processCPU, threadCPU:
	case realtime, realtimeCoarse:
		clock_time_get(0, 0, unsafe.Pointer(&nanoseconds))
	default:
		clock_time_get(1, 0, unsafe.Pointer(&nanoseconds))
	}
	return
}
`;
