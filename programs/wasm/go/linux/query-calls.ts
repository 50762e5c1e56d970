// The system calls that only ask for information. Libraries make them for statistics and for probing, and cope with an
// error, so none of them ends a run. This group is asked first.

/** The options that read as 0 while nobody has set them. Setting them is refused, or has no effect. */
const ZERO_OPTIONS = [
  'SOL_SOCKET, SO_DEBUG',
  'SOL_SOCKET, SO_DONTROUTE',
  'SOL_SOCKET, SO_MARK',
  'SOL_SOCKET, SO_OOBINLINE',
  'SOL_SOCKET, SO_PASSCRED',
  'SOL_SOCKET, SO_TIMESTAMP',
];

/** For the releases of Go that get sockets. */
export const SOCKET_QUERIES = `package syscall

import (
	wasi "syscall"
	"unsafe"
)

//go:wasmimport splitbrain net_linger
func net_linger(fd int32) int32

var zeroOptions = map[[2]uintptr]bool{${ZERO_OPTIONS.map((key) => `{${key}}: true`).join(', ')}}

func socketQuery(trap uintptr, a arguments) (int, error) {
	fd, key := int(a[0]), [2]uintptr{a[1], a[2]}
	if trap != SYS_GETSOCKOPT && trap != SYS_SETSOCKOPT {
		return 0, notMine
	}
	kind, err := wasi.GetsockoptInt(fd, 0, wasi.SO_TYPE)
	_, isKnown := hostOptions[key]
	_, isIgnored := ignoredOptions[key]
	switch {
	case err != nil:
		return 0, err
	case trap == SYS_SETSOCKOPT && !isKnown && !isIgnored:
		panic(refuse("setsockopt with " + optionName(key)))
	case trap == SYS_SETSOCKOPT:
		return 0, notMine
	case key == [2]uintptr{SOL_SOCKET, SO_TYPE}:
		return storeOption(a, linuxNumber(hostTypes, kind))
	case key == [2]uintptr{SOL_SOCKET, SO_LINGER}:
		seconds := net_linger(int32(fd)) - 1
		return storeOption(a, Linger{Onoff: min(seconds+1, 1), Linger: max(seconds, 0)})
	case key == [2]uintptr{SOL_SOCKET, SO_RCVTIMEO}, key == [2]uintptr{SOL_SOCKET, SO_SNDTIMEO}:
		return storeOption(a, Timeval{})
	case key == [2]uintptr{IPPROTO_TCP, TCP_INFO}:
		return tcpInfo(fd, kind, a)
	case isKnown:
		return 0, notMine
	case isIgnored || zeroOptions[key]:
		return storeOption(a, int32(0))
	}
	unanswered("getsockopt with "+optionName(key), "ENOPROTOOPT")
	return 0, ENOPROTOOPT
}

func tcpInfo(fd, kind int, a arguments) (int, error) {
	const established, closed = 1, 7
	local, _ := wasi.Getsockname(fd)
	if _, isUnix := local.(*wasi.SockaddrUnix); isUnix || kind != wasi.SOCK_STREAM {
		return 0, EOPNOTSUPP
	}
	note("TCP_INFO", "it tells only whether a socket is connected, and all its counters are zero")
	info := TCPInfo{State: established}
	if _, err := wasi.Getpeername(fd); err != nil {
		info.State = closed
	}
	return storeOption(a, info)
}

// Like Linux, this truncates a value to the caller's buffer, and stores the length.
func storeOption[T any](a arguments, value T) (int, error) {
	size := at[uint32](a[4])
	*size = uint32(copy(bytesAt(a[3], uintptr(*size)), unsafe.Slice((*byte)(unsafe.Pointer(&value)), unsafe.Sizeof(value))))
	return 0, nil
}

func linuxNumber(hostNumbers map[uintptr]int, wanted int) (found int32) {
	for linux, host := range hostNumbers {
		if host == wanted {
			found = int32(linux)
		}
	}
	return
}

func optionName(key [2]uintptr) string {
	if name, isNamed := optionNames[key]; isNamed {
		return "the option " + name
	}
	return "the option " + decimal(key[1]) + " of level " + decimal(key[0])
}
`;

export const NO_SOCKET_QUERIES = `package syscall

func socketQuery(uintptr, arguments) (int, error) { return 0, notMine }
`;

export const QUERY_CALLS = `package syscall

import (
	wasi "syscall"
	"unsafe"
)

//go:wasmimport splitbrain linux_note
//go:noescape
func linux_note(what unsafe.Pointer, whatSize int32, reason unsafe.Pointer, reasonSize int32) Errno

// note lists something as not checked.
func note(what, reason string) {
	linux_note(unsafe.Pointer(unsafe.StringData(what)), int32(len(what)), unsafe.Pointer(unsafe.StringData(reason)), int32(len(reason)))
}

func unanswered(call, errno string) { note(call, "it is not simulated, and fails with "+errno) }

// Go's package has no names for the newer calls.
var unansweredCalls = map[uintptr]string{
	SYS_CAPGET: "capget", SYS_MINCORE: "mincore", SYS_GET_MEMPOLICY: "get_mempolicy", SYS_IOPRIO_GET: "ioprio_get",
	SYS_GETITIMER: "getitimer", 315: "sched_getattr", 332: "statx", 451: "cachestat",
}

// The operations of prctl whose names begin with PR_GET, as far as they concern x86-64.
var prctlQueries = map[uintptr]bool{2: true, 3: true, 7: true, 16: true, 21: true, 27: true, 30: true, 37: true, 39: true, 42: true}

func queryCall(trap uintptr, a arguments) (int, error) {
	const sysGetcpu, usualPriority, ticksPerSecond = 309, 20, 100
	var status wasi.Stat_t
	switch trap {
	case SYS_GETPGID, SYS_GETPGRP, SYS_GETSID:
		return wasi.Getpid(), nil
	case SYS_GETRESUID, SYS_GETRESGID:
		for _, address := range a[:3] {
			*at[uint32](address) = uint32(wasi.Getuid())
		}
		return 0, nil
	case SYS_GETGROUPS, SYS_SCHED_GETSCHEDULER:
		return 0, nil
	case SYS_GETPRIORITY:
		return usualPriority, nil
	case SYS_TIMES:
		// Code takes no virtual time.
		storeIfWanted(a[0], Tms{})
		return int(timeOn(1) / (1e9 / ticksPerSecond)), nil
	case SYS_CLOCK_GETRES:
		storeIfWanted(a[1], Timespec{Nsec: 1})
		return 0, nil
	case sysGetcpu:
		storeIfWanted(a[0], uint32(0))
		storeIfWanted(a[1], uint32(0))
		return 0, nil
	case SYS_LISTXATTR, SYS_LLISTXATTR:
		return 0, wasi.Lstat(stringAt(a[0]), &status)
	case SYS_FLISTXATTR:
		return 0, wasi.Fstat(int(a[0]), &status)
	case SYS_GETXATTR, SYS_LGETXATTR:
		return 0, noAttribute(wasi.Lstat(stringAt(a[0]), &status))
	case SYS_FGETXATTR:
		return 0, noAttribute(wasi.Fstat(int(a[0]), &status))
	case SYS_PRCTL:
		if prctlQueries[a[0]] {
			unanswered("prctl with the operation "+decimal(a[0]), "EINVAL")
			return 0, EINVAL
		}
	case SYS_IOCTL:
		// A request's two highest bits give its direction. The older requests have none.
		if readsOnly := a[1]>>30&3 == 2; readsOnly || a[1] == TIOCINQ || a[1] == TIOCOUTQ || a[1] == TIOCGPGRP {
			unanswered("ioctl with the request "+decimal(a[1]), "ENOTTY")
			return 0, ENOTTY
		}
	}
	if name, isListed := unansweredCalls[trap]; isListed {
		unanswered(name, "ENOSYS")
		return 0, ENOSYS
	}
	return socketQuery(trap, a)
}

// hostCall has the calls that need the edits of host-overlay.ts.
func hostCall(trap uintptr, a arguments) (int, error) {
	switch trap {
	case SYS_UMASK:
		return wasi.Umask(int(a[0])), nil
	case SYS_PIPE, SYS_PIPE2:
		var ends [2]int
		err := wasi.Pipe(ends[:])
		*at[[2]int32](a[0]) = [2]int32{int32(ends[0]), int32(ends[1])}
		if trap == SYS_PIPE || a[1]&O_NONBLOCK == 0 {
			note("a blocking pipe", "a read or a write that does not use os.File fails with EAGAIN instead of waiting")
		}
		return 0, err
	}
	return 0, notMine
}

// Setting an extended attribute is refused, so no file has any.
func noAttribute(lookupError error) error {
	if lookupError != nil {
		return lookupError
	}
	return ENODATA
}

func storeIfWanted[T any](address uintptr, value T) {
	if address != 0 {
		*at[T](address) = value
	}
}
`;

/**
 * Returns the table with which a refusal names a socket option.
 * @param linux the source of Go's package syscall for Linux
 */
export function optionNames(linux: string): string {
  const levels = { SO: 'SOL_SOCKET', TCP: 'IPPROTO_TCP', IP: 'IPPROTO_IP', IPV6: 'IPPROTO_IPV6' } as const;
  const byKey = new Map<string, string[]>();
  for (const [, name, prefix, number] of linux.matchAll(/^\t((SO|TCP|IP|IPV6)_\w+) += (0x\w+)$/gm)) {
    const key = `{${levels[prefix as keyof typeof levels]}, ${number}}`;
    byKey.set(key, [...(byKey.get(key) ?? []), name!]);
  }
  // Other constants have the same prefixes, so a number with several names gets none.
  const entries = [...byKey].filter(([, names]) => names.length === 1).map(([key, [name]]) => `${key}: "${name}"`);
  return `var optionNames = map[[2]uintptr]string{${entries.join(', ')}}\n`;
}
