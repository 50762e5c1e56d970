// The members of Node's modules that a program gets as they are. Each is pure, or reaches the machine only through
// something that is patched, as `net.Socket` does. Any member that is neither here nor imitated is refused.

const PATH = `_makeLong basename delimiter dirname extname format isAbsolute join matchesGlob normalize parse posix sep
  toNamespacedPath win32`;

/** For each copied module, the names of these members. A name that ends in `*` is a prefix of constants. */
export const REAL_MEMBERS: Readonly<Record<string, string>> = {
  _http_agent: 'Agent globalAgent hasPendingRead',
  _http_client: 'ClientRequest',
  _http_common: `CRLF HTTPParser _checkInvalidHeaderChar _checkIsHttpToken calculateLenientFlags chunkExpression
    continueExpression freeParser isLenient kIncomingMessage kSkipPendingData methods parsers prepareError`,
  _http_incoming:
    'IncomingMessage asciiEqualIgnoreCase getRawHeader kDetachAbortSignal kHeadersCount readStart readStop',
  _http_outgoing: `OutgoingMessage isValidHeaderName isValidHeaderValue kHighWaterMark kUniqueHeaders
    parseUniqueHeadersOption validateHeaderName validateHeaderValue`,
  _http_server: `STATUS_CODES Server ServerResponse _connectionListener httpServerPreClose kConnectionsCheckingInterval
    kServerResponse setupConnectionsTracking storeHTTPOptions`,
  async_hooks: 'AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId',
  buffer: `Blob Buffer INSPECT_MAX_BYTES atob btoa constants isAscii isLatin1 isUtf8 kMaxLength kStringMaxLength
    resolveObjectURL transcode`,
  crypto: `Certificate Cipheriv Decipheriv DiffieHellman DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign Verify
    X509Certificate checkPrimeSync constants createCipheriv createDecipheriv createDiffieHellmanGroup createECDH
    createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createSign createVerify decapsulate
    fips getCipherInfo getCiphers getCurves getDiffieHellman getFips getHashes getMacs hash hkdfSync parsePKCS12
    privateDecrypt privateEncrypt publicDecrypt secureHeapUsed timingSafeEqual`,
  diagnostics_channel: 'Channel',
  http: `Agent ClientRequest CloseEvent IncomingMessage METHODS MessageEvent OutgoingMessage STATUS_CODES Server
    ServerResponse _connectionListener createServer get globalAgent isValidHeaderName isValidHeaderValue maxHeaderSize
    request setMaxIdleHTTPParsers validateHeaderName validateHeaderValue websocketMask websocketUnmask`,
  http2: `Http2ServerRequest Http2ServerResponse constants getDefaultSettings getPackedSettings getUnpackedSettings
    sensitiveHeaders`,
  https: 'Agent get globalAgent request',
  net: `BlockList Server Socket SocketAddress Stream _createServerHandle _normalizeArgs connect createConnection
    createServer isIP isIPv4 isIPv6`,
  'path/posix': PATH,
  'path/win32': `${PATH} relative resolve`,
  perf_hooks: `Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming
    constants createHistogram importHistogram`,
  punycode: 'decode encode toASCII toUnicode ucs2 version',
  querystring: 'decode encode escape parse stringify unescape unescapeBuffer',
  readline: 'Interface clearLine clearScreenDown cursorTo emitKeypressEvents moveCursor',
  'readline/promises': 'Interface Readline',
  'stream/consumers': 'arrayBuffer blob buffer bytes json text',
  'stream/promises': 'finished pipeline',
  'stream/web': `ByteLengthQueuingStrategy CompressionStream CountQueuingStrategy DecompressionStream
    ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableStreamDefaultController ReadableStreamDefaultReader ReadableStreamTee TextDecoderStream TextEncoderStream
    TransformStream TransformStreamDefaultController WritableStream WritableStreamDefaultController
    WritableStreamDefaultWriter`,
  string_decoder: 'StringDecoder',
  url: `URL URLPattern URLSearchParams Url domainToASCII domainToUnicode fileURLToPathBuffer format parse resolve
    resolveObject urlToHttpOptions`,
  util: `MIMEParams MIMEType TextDecoder TextEncoder _errnoException _exceptionWithHostPort _extend aborted callbackify
    convertProcessSignalToExitCode debounce deprecate diff format formatWithOptions inherits inspect isArray
    isDeepStrictEqual isPartialDeepStrictEqual markPromiseAsHandled parseEnv promisify stripVTControlCharacters
    toUSVString transferableAbortController transferableAbortSignal types`,
  'util/types': `isAnyArrayBuffer isArgumentsObject isArrayBuffer isArrayBufferView isAsyncFunction isBigInt64Array
    isBigIntObject isBigUint64Array isBooleanObject isBoxedPrimitive isCryptoKey isDataView isDate isExternal
    isFloat16Array isFloat32Array isFloat64Array isGeneratorFunction isGeneratorObject isInt16Array isInt32Array
    isInt8Array isKeyObject isMap isMapIterator isModuleNamespaceObject isNativeError isNumberObject isPromise isProxy
    isRegExp isSet isSetIterator isSharedArrayBuffer isStringObject isSymbolObject isTypedArray isUint16Array
    isUint32Array isUint8Array isUint8ClampedArray isWeakMap isWeakSet`,
  v8: 'DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize serialize startupSnapshot',
  vm: 'compileFunction constants isContext runInContext',
  worker_threads: 'SHARE_ENV isInternalThread isMarkedAsUntransferable markAsUncloneable markAsUntransferable',
  zlib: `BrotliCompress BrotliDecompress DEFLATE DEFLATERAW Deflate DeflateRaw GUNZIP GZIP Gunzip Gzip INFLATE INFLATERAW
    Inflate InflateRaw UNZIP Unzip ZLIB_VERNUM ZSTD_* Z_* ZstdCompress ZstdDecompress brotliCompress brotliCompressSync
    brotliDecompress brotliDecompressSync codes constants crc32 crc32c createBrotliCompress createBrotliDecompress
    createDeflate createDeflateRaw createGunzip createGzip createInflate createInflateRaw createUnzip createZstdCompress
    createZstdDecompress deflate deflateRaw deflateRawSync deflateSync gunzip gunzipSync gzip gzipSync inflate inflateRaw
    inflateRawSync inflateSync unzip unzipSync zstdCompress zstdCompressSync zstdDecompress zstdDecompressSync`,
};

/** Returns a test for the names of a module's real members. */
export function realMemberTest(module: string): (name: string) => boolean {
  const names = REAL_MEMBERS[module]?.split(/\s+/) ?? [];
  const prefixes = names.filter((name) => name.endsWith('*')).map((name) => name.slice(0, -1));
  return (name) => names.includes(name) || prefixes.some((prefix) => name.startsWith(prefix));
}
