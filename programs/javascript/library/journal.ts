import { Buffer } from 'node:buffer';
import { crc32 } from 'node:zlib';
import { HEX_DIGITS, mapBytes } from '../../../engine/content/bytes.js';
import { fromJson, toJson } from '../../../engine/content/plain.js';
import type { Plain } from '../../../engine/protocol/shape.js';
import type { Descriptors } from '../fs/descriptors.js';
import type { Device } from '../../system/host.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';
import { StorageState, type Change } from './storage-state.js';

const FOLDER = '/data';
const FILE = `${FOLDER}/splitbrain.storage`;
const NEWLINE = 0x0a;
/** A line begins with the length and the checksum of its JSON, as eight hexadecimal digits each, and a space. */
const HEADER_BYTES = 17;
/** UTF-8 needs at most this many bytes for each UTF-16 code unit. */
const BYTES_PER_UNIT_MAX = 3;

/** Most lines are encoded here, because the file copies them anyway. */
const lineBuffer = Buffer.allocUnsafeSlow(256 * 1024);

/** The state that the first lines of a host's journal lead to. A restart parses only the later lines, if these are intact. */
class Checkpoint implements Device {
  state = new StorageState();
  lines = 0;
  /** The length and the checksum of the lines together. */
  end = 0;
  private checksum = 0;

  advance(line: Uint8Array, change: Change): void {
    this.state.apply(change);
    this.lines++;
    this.end += line.length;
    this.checksum = crc32(line, this.checksum);
  }

  isStartOf(content: Uint8Array): boolean {
    return this.end <= content.length && crc32(content.subarray(0, this.end)) === this.checksum;
  }

  wiped(): void {
    this.state = new StorageState();
    this.lines = this.end = this.checksum = 0;
  }
}

/** A file of changes on the simulated disk. Each is a line of JSON after a header. */
export class Journal {
  private readonly fd: number;
  private readonly checkpoint: Checkpoint;
  private isAtCheckpoint = true;

  constructor(private readonly files: Descriptors) {
    this.fd = files.open(FILE, FS_CONSTANTS.O_RDWR | FS_CONSTANTS.O_CREAT | FS_CONSTANTS.O_APPEND, 0o644);
    const folder = files.open(FOLDER, FS_CONSTANTS.O_RDONLY, 0);
    files.beginSync(folder)();
    files.close(folder);
    this.checkpoint = files.process.host.device(Checkpoint);
  }

  /**
   * Returns the state after the complete records, and removes one that a crash has torn.
   * @throws Error with the code `EIO` if a disk fault has damaged a record
   */
  recover(): StorageState {
    const { files, fd, checkpoint } = this;
    const bytes = files.read(fd, Infinity, 0);
    const content = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.lastIndexOf(NEWLINE) + 1);
    if (content.length < bytes.length) files.truncate(fd, content.length);
    // A process may have been killed between a write and its sync. Its successor is about to rely on that record.
    if (bytes.length > 0) files.beginSync(fd)();
    if (!checkpoint.isStartOf(content)) checkpoint.wiped();
    while (checkpoint.end < content.length) {
      const line = content.subarray(checkpoint.end, content.indexOf(NEWLINE, checkpoint.end) + 1);
      checkpoint.advance(line, parseLine(line, checkpoint.lines));
    }
    return checkpoint.state.copy();
  }

  /** Writes a record and syncs it. */
  append(change: Change): void {
    const { files, fd } = this;
    const isJson = survivesJson(change);
    const line = lineOf(JSON.stringify(isJson ? change : toJson(change)));
    files.write(fd, line, null);
    files.beginSync(fd)();
    // An interrupted write may be lost, and other values come back in another form, such as bytes as a `Buffer`.
    this.isAtCheckpoint &&= isJson && files.process.end === null;
    if (this.isAtCheckpoint) this.checkpoint.advance(line, change);
  }
}

/** The result is valid until the next call. */
function lineOf(json: string): Buffer {
  const lengthMax = HEADER_BYTES + BYTES_PER_UNIT_MAX * json.length + 1;
  const buffer = lengthMax <= lineBuffer.length ? lineBuffer : Buffer.allocUnsafeSlow(lengthMax);
  const end = HEADER_BYTES + buffer.write(json, HEADER_BYTES);
  buffer.write(headerOf(buffer.subarray(HEADER_BYTES, end)), 'latin1');
  buffer[end] = NEWLINE;
  return buffer.subarray(0, end + 1);
}

function parseLine(line: Buffer, index: number): Change {
  const body = line.subarray(HEADER_BYTES, -1);
  if (line.toString('latin1', 0, HEADER_BYTES) !== headerOf(body))
    throw Object.assign(new Error(`EIO: record ${index + 1} of splitbrain.storage is damaged`), { code: 'EIO' });
  const json = body.toString();
  const parsed = JSON.parse(json) as Plain;
  // Only keys such as `#map` and `#bytes` need a conversion.
  return (json.includes('"#') ? mapBytes(fromJson(parsed), (bytes) => Buffer.from(bytes)) : parsed) as Change;
}

function headerOf(body: Uint8Array): string {
  return `${hexWord(body.length)}${hexWord(crc32(body))} `;
}

function hexWord(word: number): string {
  const high = HEX_DIGITS[word >>> 24]! + HEX_DIGITS[(word >>> 16) & 0xff]!;
  return high + HEX_DIGITS[(word >>> 8) & 0xff]! + HEX_DIGITS[word & 0xff]!;
}

/** True if a serialized value needs no `toJson`, and parsing its line would give an equal value. */
function survivesJson(value: Plain): boolean {
  if (typeof value === 'number') return !Object.is(value, -0);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!survivesJson(value[i] as Plain)) return false;
    return true;
  }
  if (value.constructor !== Object) return false;
  const fields = value as Record<string, Plain>;
  for (const key in fields) if (key.startsWith('#') || !survivesJson(fields[key])) return false;
  return true;
}
