import { createHash } from 'node:crypto';
import type * as Http from 'node:http';
import type { Socket } from 'node:net';
import { realModule } from '../built-ins/built-in-module.js';
import { bytesOf } from '../globals/randomness.js';
import { noteIgnoredOptions } from '../process/ignored-options.js';
import { running } from '../process/simulated-process.js';
import { decodeFrame, encodeFrame, OPCODES, type Frame } from './websocket-frames.js';

const STATES = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const;
/** RFC 6455, section 1.3: the sample key, which is as good as a random one here, and the constant for its hash. */
const KEY = 'dGhlIHNhbXBsZSBub25jZQ==';
const KEY_SUFFIX = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const NO_STATUS = 1005;
const ABNORMAL_CLOSURE = 1006;
const REASON_BYTES_MAX = 123;

type Handler = ((event: Event) => void) | null;

/** The global `WebSocket` of simulated processes. Node's own shares state among all callers. */
export class WebSocket extends EventTarget {
  static readonly CONNECTING = STATES.CONNECTING;
  static readonly OPEN = STATES.OPEN;
  static readonly CLOSING = STATES.CLOSING;
  static readonly CLOSED = STATES.CLOSED;

  readonly url: string;
  readonly extensions = '';
  protocol = '';
  readyState: number = STATES.CONNECTING;
  binaryType: 'blob' | 'arraybuffer' = 'blob';
  onopen: Handler = null;
  onmessage: Handler = null;
  onerror: Handler = null;
  onclose: Handler = null;

  readonly #request: Http.ClientRequest;
  #socket: Socket | undefined;
  #received: Buffer = Buffer.alloc(0);
  #fragments: Frame[] = [];
  #closeFrame: Buffer | undefined;
  /** Frames are written in order, although a Blob has to be read first. */
  #sending = Promise.resolve();

  constructor(
    address: string | URL,
    init: string | string[] | { protocols?: string | string[]; headers?: object; dispatcher?: unknown } = [],
  ) {
    super();
    Object.assign(this, STATES);
    const url = URL.canParse(String(address)) ? new URL(String(address).replace(/^http/i, 'ws')) : undefined;
    if (url === undefined || !/^wss?:$/.test(url.protocol) || url.hash !== '') {
      throw new DOMException(`Expected a ws: or wss: URL without a fragment, got ${String(address)}`, 'SyntaxError');
    }
    this.url = url.href;
    const options = typeof init === 'string' || Array.isArray(init) ? { protocols: init } : init;
    noteIgnoredOptions(running.process!, 'WebSocket', { dispatcher: options.dispatcher });
    const protocols = [options.protocols ?? []].flat();
    const headers = {
      ...Object.fromEntries(new Headers(options.headers as Record<string, string> | undefined)),
      connection: 'upgrade',
      upgrade: 'websocket',
      'sec-websocket-key': KEY,
      'sec-websocket-version': '13',
      ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join(', ') }),
    };
    const { get } = realModule<typeof Http>(url.protocol === 'wss:' ? 'https' : 'http');
    this.#request = get(url.href.replace(/^ws/, 'http'), { headers, agent: false })
      .on('upgrade', (response, socket, head) => this.#open(response, socket, head))
      .on('response', ({ statusCode }) => this.#request.destroy(new Error(`Received the status ${statusCode}`)))
      .on('error', (error) => this.#closed(error));
  }

  get bufferedAmount(): number {
    return this.#socket?.writableLength ?? 0;
  }

  send(data: unknown): void {
    if (this.readyState === STATES.CONNECTING) throw new DOMException('Sent before connected.', 'InvalidStateError');
    if (this.readyState !== STATES.OPEN) return;
    if (data instanceof Blob) this.#write(OPCODES.binary, data.arrayBuffer().then(bytesOf));
    // Binary data is copied, because the caller may change it before it is sent.
    else if (data instanceof ArrayBuffer || ArrayBuffer.isView(data))
      this.#write(OPCODES.binary, Buffer.from(bytesOf(data)));
    else this.#write(OPCODES.text, Buffer.from(String(data)));
  }

  close(code?: number, reason = ''): void {
    if (code !== undefined && code !== 1000 && !(code >= 3000 && code <= 4999)) {
      throw new DOMException('invalid code', 'InvalidAccessError');
    }
    if (Buffer.byteLength(reason) > REASON_BYTES_MAX) {
      throw new DOMException(`The reason must be at most ${REASON_BYTES_MAX} bytes long`, 'SyntaxError');
    }
    if (this.readyState === STATES.CONNECTING) {
      this.#request.destroy(new Error('Connection was closed before it was established.'));
    } else if (this.readyState === STATES.OPEN) {
      const payload = Buffer.from(`\0\0${reason}`);
      payload.writeUInt16BE(code ?? 1000);
      this.#write(OPCODES.close, code === undefined && reason === '' ? Buffer.alloc(0) : payload);
    } else return;
    this.readyState = STATES.CLOSING;
  }

  #open({ headers }: Http.IncomingMessage, socket: Socket, head: Buffer): void {
    let failure: Error | undefined;
    this.#socket = socket.on('error', (error) => (failure = error)).on('close', () => this.#closed(failure));
    if (headers['sec-websocket-accept'] !== createHash('sha1').update(`${KEY}${KEY_SUFFIX}`).digest('base64')) {
      return void socket.destroy(new Error('Incorrect hash received in Sec-WebSocket-Accept header.'));
    }
    this.protocol = headers['sec-websocket-protocol'] ?? '';
    this.readyState = STATES.OPEN;
    this.#fire(new Event('open'));
    // Code that awaits the event `open` must be able to add its listeners before the first message.
    if (head.length > 0) socket.unshift(head);
    setImmediate(() => socket.on('data', (chunk: Buffer) => this.#receive(chunk)));
  }

  #receive(chunk: Buffer): void {
    this.#received = Buffer.concat([this.#received, chunk]);
    while (this.#closeFrame === undefined) {
      const frame = decodeFrame(this.#received);
      if (frame === undefined) return;
      this.#received = this.#received.subarray(frame.size);
      if (frame.opcode === OPCODES.close) {
        this.#closeFrame = frame.payload;
        if (this.readyState === STATES.OPEN) this.#write(OPCODES.close, frame.payload.subarray(0, 2));
        this.readyState = STATES.CLOSING;
      } else if (this.readyState !== STATES.OPEN || frame.opcode === OPCODES.pong) continue;
      else if (frame.opcode === OPCODES.ping) this.#write(OPCODES.pong, frame.payload);
      else this.#addFragment(frame);
    }
  }

  #addFragment(frame: Frame): void {
    this.#fragments.push(frame);
    if (!frame.isFinal) return;
    const fragments = this.#fragments.splice(0);
    const bytes = Buffer.concat(fragments.map(({ payload }) => payload));
    const binary = (): unknown => (this.binaryType === 'blob' ? new Blob([bytes]) : new Uint8Array(bytes).buffer);
    const data = fragments[0]!.opcode === OPCODES.text ? bytes.toString() : binary();
    this.#fire(new MessageEvent('message', { data, origin: new URL(this.url).origin }));
  }

  #write(opcode: number, payload: Uint8Array | Promise<Uint8Array>): void {
    this.#sending = this.#sending.then(async () => {
      const frame = encodeFrame(opcode, await payload);
      if (this.#socket!.writable) this.#socket!.write(frame);
    });
  }

  #closed(error: Error | undefined): void {
    if (this.readyState === STATES.CLOSED) return;
    this.readyState = STATES.CLOSED;
    const frame = this.#closeFrame;
    if (error !== undefined) this.#fire(Object.assign(new Event('error'), { error, message: error.message }));
    const code = frame === undefined ? ABNORMAL_CLOSURE : frame.length < 2 ? NO_STATUS : frame.readUInt16BE();
    const reason = frame?.toString('utf8', 2) ?? '';
    this.#fire(Object.assign(new Event('close'), { code, reason, wasClean: frame !== undefined }));
  }

  #fire(event: Event): void {
    const handler = this[`on${event.type}` as 'onopen'];
    if (handler) this.addEventListener(event.type, (same) => handler.call(this, same), { once: true });
    this.dispatchEvent(event);
  }
}
