// What becomes of each module and each global of Node.js under the adapter.

/**
 * - `simulated`: its time, randomness or I/O follows the seed.
 * - `harmless`: it has none of these, or none that decides what a server replies.
 * - `warned`: it works, and the report names it, since its real randomness can keep a run from repeating.
 * - `uncontrolled`: it works, and makes the run inconclusive.
 * - `refused`: it stops the test, or throws an error that the report mentions.
 * - `mixed`: its members are classed one by one.
 */
type ApiClass = 'simulated' | 'harmless' | 'warned' | 'uncontrolled' | 'refused' | 'mixed'

type Row = readonly [apiClass: ApiClass, reason: string, names: string]

export const moduleRows: readonly Row[] = [
  ['mixed', 'see the members', 'crypto os perf_hooks process util v8 vm worker_threads'],
  ['mixed', 'an old name of util', 'sys'],
  ['simulated', 'virtual timers', 'timers timers/promises'],
  [
    'simulated',
    'virtual sockets in a system, and refused in any other node',
    `net tls http https http2 _http_agent _http_client _http_common _http_incoming _http_outgoing _http_server
    _tls_common _tls_wrap`,
  ],
  ['simulated', 'the names of the hosts', 'dns dns/promises'],
  ['simulated', 'the thread pool, file times and the disk', 'fs fs/promises'],
  ['simulated', 'the thread pool', 'zlib'],
  ['simulated', 'console.time reads process.hrtime', 'console'],
  ['simulated', 'crlfDelay is measured in virtual time', 'readline readline/promises'],
  ['simulated', 'File.lastModified', 'buffer'],
  ['simulated', 'SQL has virtual time and seeded numbers. Extensions are uncontrolled', 'sqlite'],
  ['uncontrolled', 'its system calls are native', 'wasi'],
  ['refused', 'other processes', 'child_process cluster'],
  ['refused', 'no virtual form', 'dgram'],
  ['refused', 'native code', 'ffi'],
  ['harmless', 'a session within the process. open() is refused', 'inspector inspector/promises'],
  ['harmless', 'hooks may have a thread, but loading takes no virtual time', 'module'],
  ['harmless', 'no server uses them, and their processes are refused', 'repl test test/reporters'],
  ['harmless', 'it writes a log that the program does not read', 'trace_events'],
  ['harmless', 'a node has no terminal', 'tty'],
  [
    'harmless',
    'computation only',
    `assert assert/strict async_hooks constants diagnostics_channel domain events path path/posix path/win32 punycode
    querystring sea stream stream/consumers stream/promises stream/web string_decoder url util/types _stream_duplex
    _stream_passthrough _stream_readable _stream_transform _stream_wrap _stream_writable`,
  ],
]

export const globalRows: readonly Row[] = [
  ['mixed', 'see the members', 'Atomics crypto navigator performance process'],
  ['mixed', 'the classes of those objects', 'Crypto Navigator Performance SubtleCrypto'],
  [
    'simulated',
    'virtual timers',
    'setTimeout clearTimeout setInterval clearInterval setImmediate clearImmediate AbortSignal',
  ],
  ['simulated', 'virtual clocks', 'Date Intl Temporal File console PerformanceMark'],
  [
    'simulated',
    'timeStamp is the virtual time at which it is first read',
    'Event CustomEvent MessageEvent CloseEvent ErrorEvent',
  ],
  ['simulated', 'Math.random', 'Math'],
  ['simulated', 'built on node:net', 'fetch WebSocket EventSource'],
  ['simulated', 'built on node:zlib', 'CompressionStream DecompressionStream'],
  ['simulated', 'local to the node', 'BroadcastChannel MessageChannel MessagePort'],
  ['simulated', 'its file must be in the directory of the host', 'localStorage'],
  ['warned', 'only createObjectURL is random', 'URL'],
  ['refused', 'a thread', 'Worker'],
  ['harmless', 'in memory', 'sessionStorage Storage'],
  ['harmless', 'a step waits for a compilation, and imports are JavaScript', 'WebAssembly'],
  ['harmless', 'there is no second thread to share it with', 'SharedArrayBuffer'],
  [
    'harmless',
    'a correct program works at any time of collection, and a host runs no finalizers',
    'WeakRef FinalizationRegistry',
  ],
  [
    'harmless',
    'for metrics. Entries that Node.js makes itself have real times',
    `PerformanceEntry PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
    PerformanceResourceTiming`,
  ],
  [
    'harmless',
    'computation only',
    `AbortController AggregateError Array ArrayBuffer AsyncDisposableStack BigInt BigInt64Array BigUint64Array Blob
    Boolean Buffer ByteLengthQueuingStrategy CountQueuingStrategy CryptoKey DOMException DataView DisposableStack Error
    EvalError EventTarget Float16Array Float32Array Float64Array FormData Function Headers Infinity Int16Array
    Int32Array Int8Array Iterator JSON Map NaN Number Object Promise Proxy QuotaExceededError RangeError
    ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Request Response Set
    String SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder TextEncoderStream
    TransformStream TransformStreamDefaultController TypeError URIError URLPattern URLSearchParams Uint16Array
    Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakSet WritableStream WritableStreamDefaultController
    WritableStreamDefaultWriter atob btoa decodeURI decodeURIComponent encodeURI encodeURIComponent escape eval global
    globalThis isFinite isNaN parseFloat parseInt queueMicrotask structuredClone undefined unescape`,
  ],
]

/** By the module or the global that has the members. */
export const memberRows: { readonly [owner: string]: readonly Row[] } = {
  'node:crypto': [
    ['mixed', 'see the global', 'subtle webcrypto'],
    [
      'simulated',
      'seeded',
      `getRandomValues prng pseudoRandomBytes randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7
      rng generateKey generateKeySync createECDH ECDH`,
    ],
    [
      'simulated',
      'seeded for RSA, EC, Ed25519, Ed448, X25519 and X448, and warned for other types',
      'generateKeyPair generateKeyPairSync',
    ],
    [
      'simulated',
      'the thread pool',
      'argon2 checkPrime decapsulate diffieHellman hkdf pbkdf2 scrypt verify',
    ],
    ['warned', 'except with EdDSA and the padding of PKCS #1 v1.5', 'sign createSign Sign'],
    [
      'warned',
      'OpenSSL draws the numbers',
      `createDiffieHellman createDiffieHellmanGroup getDiffieHellman DiffieHellman DiffieHellmanGroup encapsulate
      generatePrime generatePrimeSync publicEncrypt`,
    ],
    [
      'harmless',
      'the salt of an encrypted export is real, but rarely leaves the host',
      'KeyObject',
    ],
    ['harmless', 'the chance of another answer is negligible', 'checkPrimeSync'],
    [
      'harmless',
      'computation only',
      `Certificate Cipher Cipheriv Decipher Decipheriv Hash Hmac Verify X509Certificate argon2Sync constants
      createCipher createCipheriv createDecipher createDecipheriv createHash createHmac createMac createPrivateKey
      createPublicKey createSecretKey createVerify fips getCipherInfo getCiphers getCurves getFips getHashes getMacs
      hash hkdfSync parsePKCS12 pbkdf2Sync privateDecrypt privateEncrypt publicDecrypt scryptSync secureHeapUsed
      setEngine setFips timingSafeEqual`,
    ],
  ],
  crypto: [
    ['mixed', 'see the members', 'subtle'],
    ['simulated', 'seeded', 'getRandomValues randomUUID'],
  ],
  'crypto.subtle': [
    ['simulated', 'seeded, as in node:crypto', 'generateKey'],
    [
      'simulated',
      'the thread pool',
      'decapsulateBits decapsulateKey decrypt deriveBits deriveKey digest unwrapKey verify',
    ],
    ['warned', 'with ECDSA, RSA-PSS, RSA-OAEP or ML-DSA', 'encrypt sign wrapKey'],
    ['warned', 'OpenSSL draws the numbers', 'encapsulateBits encapsulateKey'],
    ['harmless', 'computation only', 'exportKey getPublicKey importKey'],
  ],
  'node:os': [
    ['simulated', 'virtual clocks', 'uptime'],
    ['simulated', 'each host has its own', 'hostname networkInterfaces tmpdir'],
    ['harmless', 'real figures, for metrics and logs', 'cpus freemem loadavg'],
    ['harmless', 'computation takes no virtual time', 'getPriority setPriority'],
    [
      'harmless',
      'constant on one machine',
      `EOL arch availableParallelism constants devNull endianness homedir machine platform release totalmem type
      userInfo version`,
    ],
  ],
  'node:perf_hooks': [
    ['mixed', 'see the global', 'performance Performance'],
    ['simulated', 'virtual clocks', 'PerformanceMark eventLoopUtilization'],
    [
      'harmless',
      'real figures, for metrics and logs',
      `monitorEventLoopDelay timerify createSlidingWindowHistogram PerformanceEntry PerformanceMeasure
      PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming`,
    ],
    ['harmless', 'computation only', 'constants createHistogram importHistogram'],
  ],
  performance: [
    ['simulated', 'virtual clocks', 'now timeOrigin mark measure clearMarks eventLoopUtilization'],
    ['harmless', 'real figures, for metrics and logs', 'nodeTiming timerify toJSON'],
    [
      'harmless',
      'they keep entries',
      `clearMeasures clearResourceTimings getEntries getEntriesByName getEntriesByType markResourceTiming
      onresourcetimingbufferfull setResourceTimingBufferSize addEventListener dispatchEvent removeEventListener`,
    ],
  ],
  process: [
    ['simulated', 'virtual clocks', 'hrtime uptime'],
    ['simulated', 'seeded', 'pid'],
    ['simulated', 'they lead to the harness', 'stdin stdout stderr openStdin'],
    ['simulated', 'the signal 0, and the signals of a host to itself', 'kill'],
    ['refused', 'native code', 'dlopen execve'],
    ['harmless', 'the harness sees that the process has ended', 'abort exit exitCode reallyExit'],
    ['harmless', 'writeReport is stopped outside the directory of the host', 'report'],
    ['harmless', 'the same native functions that the adapter has replaced', 'binding'],
    [
      'harmless',
      'real figures, for metrics and logs',
      `availableMemory constrainedMemory cpuUsage getActiveResourcesInfo memoryUsage ppid resourceUsage
      threadCpuUsage`,
    ],
    [
      'harmless',
      'the settings and the state of the process',
      `addUncaughtExceptionCaptureCallback allowedNodeEnvironmentFlags arch argv argv0 assert chdir config cwd debugPort
      domain emitWarning env execArgv execPath features finalization getBuiltinModule getegid geteuid getgid getgroups
      getuid hasUncaughtExceptionCaptureCallback initgroups loadEnvFile moduleLoadList nextTick platform ref release
      setSourceMapsEnabled setUncaughtExceptionCaptureCallback setegid seteuid setgid setgroups setuid
      sourceMapsEnabled title umask unref version versions`,
    ],
  ],
  'node:util': [
    ['simulated', 'virtual timers', 'debounce'],
    ['uncontrolled', 'it reads the clock of libuv', 'throttle'],
    ['harmless', 'it puts the real time into a log', 'log'],
    [
      'harmless',
      'computation only',
      `MIMEParams MIMEType TextDecoder TextEncoder aborted callbackify convertProcessSignalToExitCode debug debuglog
      deprecate diff format formatWithOptions getCallSite getCallSites getSystemErrorMap getSystemErrorMessage
      getSystemErrorName inherits inspect isArray isBoolean isBuffer isDate isDeepStrictEqual isError isFunction isNull
      isNullOrUndefined isNumber isObject isPartialDeepStrictEqual isPrimitive isRegExp isString isSymbol isUndefined
      markPromiseAsHandled parseArgs parseEnv promisify setTraceSigInt stripVTControlCharacters styleText toUSVString
      transferableAbortController transferableAbortSignal types`,
    ],
  ],
  'node:v8': [
    ['harmless', 'it is stopped outside the directory of the host', 'writeHeapSnapshot'],
    [
      'harmless',
      'real figures, for metrics and diagnosis',
      `GCProfiler getCppHeapStatistics getHeapCodeStatistics getHeapSnapshot getHeapSpaceStatistics getHeapStatistics
      queryObjects setHeapProfileNearHeapLimit setHeapSnapshotNearHeapLimit startCpuProfile startHeapProfile
      stopCoverage takeCoverage`,
    ],
    [
      'harmless',
      'computation only',
      `DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize
      isStringOneByteRepresentation promiseHooks serialize setFlagsFromString startupSnapshot`,
    ],
  ],
  'node:vm': [
    [
      'simulated',
      'a new context gets virtual clocks and seeded numbers. The option timeout is in real time',
      'Script compileFunction createContext createScript runInContext runInNewContext runInThisContext',
    ],
    ['harmless', 'real figures, for metrics', 'measureMemory'],
    ['harmless', 'computation only', 'constants isContext'],
  ],
  'node:worker_threads': [
    ['simulated', 'local to the node', 'BroadcastChannel MessageChannel MessagePort'],
    ['refused', 'a thread', 'Worker'],
    [
      'harmless',
      'there is no second thread',
      `SHARE_ENV getEnvironmentData isInternalThread isMainThread isMarkedAsUntransferable locks markAsUncloneable
      markAsUntransferable moveMessagePortToContext parentPort postMessageToThread receiveMessageOnPort resourceLimits
      setEnvironmentData threadId threadName workerData`,
    ],
  ],
  Atomics: [
    ['simulated', 'virtual timeouts', 'wait waitAsync notify'],
    [
      'harmless',
      'computation only',
      'add and compareExchange exchange isLockFree load or pause store sub xor',
    ],
  ],
  navigator: [
    ['harmless', 'one thread gets its locks in the order of its requests', 'locks'],
    [
      'harmless',
      'constant on one machine',
      'hardwareConcurrency language languages platform userAgent',
    ],
  ],
}
