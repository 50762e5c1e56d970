/** The number of each error in WASI preview 1, and in Linux. */
const NUMBERS = {
  EACCES: [2, 13],
  EADDRINUSE: [3, 98],
  EADDRNOTAVAIL: [4, 99],
  EAGAIN: [6, 11],
  EBADF: [8, 9],
  EBUSY: [10, 16],
  ECONNREFUSED: [14, 111],
  ECONNRESET: [15, 104],
  EDESTADDRREQ: [17, 89],
  EEXIST: [20, 17],
  EHOSTUNREACH: [23, 113],
  EINPROGRESS: [26, 115],
  EINVAL: [28, 22],
  EIO: [29, 5],
  EISCONN: [30, 106],
  EISDIR: [31, 21],
  ELOOP: [32, 40],
  EMFILE: [33, 24],
  EMSGSIZE: [35, 90],
  ENAMETOOLONG: [37, 36],
  ENODEV: [43, 19],
  ENOENT: [44, 2],
  ENOMEM: [48, 12],
  ENOPROTOOPT: [50, 92],
  ENOSPC: [51, 28],
  ENOTCONN: [53, 107],
  ENOTDIR: [54, 20],
  ENOTEMPTY: [55, 39],
  ENOTSOCK: [57, 88],
  ENOTSUP: [58, 95],
  EPERM: [63, 1],
  EPIPE: [64, 32],
  EPROTONOSUPPORT: [66, 93],
  ESPIPE: [70, 29],
  ETIMEDOUT: [73, 110],
} as const;

export type ErrorName = keyof typeof NUMBERS;
export type ErrorNumbers = Readonly<Record<ErrorName, number>>;

function column(index: 0 | 1): ErrorNumbers {
  return Object.fromEntries(Object.entries(NUMBERS).map(([name, row]) => [name, row[index]])) as ErrorNumbers;
}

export const [WASI_ERRNO, LINUX_ERRNO] = [column(0), column(1)];
