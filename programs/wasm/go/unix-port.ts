import { join } from 'node:path';
import { OPTIONS } from '../sockets/guest-socket.js';
import type { GoPackage } from './go-packages.js';

const UNIX_PACKAGE = /(^|\/)golang\.org\/x\/sys\/unix$/;

/** The host ignores an option's level. A node has one process, so `SO_REUSEPORT` has no other process to share with. */
const CODE = `package unix

import "syscall"

const IPPROTO_IP, SOL_SOCKET, IPPROTO_TCP, IPPROTO_IPV6 = 0, 1, 6, 41
const SO_REUSEPORT = SO_REUSEADDR
const SIGHUP, SIGINT, SIGQUIT, SIGTERM = syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM
${Object.entries(OPTIONS)
  .map(([name, value]) => `const ${name} = ${value}`)
  .join('\n')}

type IPMreq struct{ Multiaddr, Interface [4]byte }

type IPMreqn struct {
	Multiaddr, Address [4]byte
	Ifindex            int32
}

func GetsockoptInt(fd, level, option int) (int, error) { return syscall.GetsockoptInt(fd, level, option) }
func SetsockoptInt(fd, level, option, value int) error { return syscall.SetsockoptInt(fd, level, option, value) }

func SetsockoptIPMreq(fd, level, option int, request *IPMreq) error {
	a := request.Multiaddr
	return SetsockoptInt(fd, level, option, int(a[0])<<24|int(a[1])<<16|int(a[2])<<8|int(a[3]))
}

func SetsockoptIPMreqn(fd, level, option int, request *IPMreqn) error {
	return SetsockoptIPMreq(fd, level, option, &IPMreq{Multiaddr: request.Multiaddr})
}
`;

/**
 * Returns the file, by its path, that gives golang.org/x/sys/unix its socket options and common signals, in a build of
 * the files for WASI. There, that package is empty, and programs use it in a `Control` function to share a port.
 */
export function unixPort(packages: readonly GoPackage[]): Map<string, string> {
  const found = packages.filter(({ ImportPath, Dir }) => Dir !== undefined && UNIX_PACKAGE.test(ImportPath));
  return new Map(found.map(({ Dir }) => [join(Dir!, 'splitbrain_wasip1.go'), CODE]));
}
