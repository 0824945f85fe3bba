import type * as stream from 'node:stream'
import type { HarnessLink } from './harness-link.ts'

const fs = process.getBuiltinModule('node:fs')
const { Readable, Writable } = process.getBuiltinModule('node:stream')
const { StringDecoder } = process.getBuiltinModule('node:string_decoder')

type Write = (data: string | Uint8Array) => void

const descriptors = new Map<unknown, number>([
  ...[0, 1, 2].map((descriptor) => [descriptor, descriptor] as const),
  ['/dev/stdin', 0],
  ['/dev/stdout', 1],
  ['/dev/stderr', 2],
])

/** The standard streams of one node. */
export class StandardStreams {
  readonly link: HarnessLink
  readonly stdin = new Readable({ read() {} })
  /** Both lists are in the order of the descriptors. */
  readonly writers: readonly [undefined, Write, Write]
  readonly all: readonly [stream.Readable, stream.Writable, stream.Writable]

  constructor(link: HarnessLink) {
    this.link = link
    this.writers = [
      undefined,
      decoding((text) => link.print(text)),
      decoding((text) => link.reporter.writeStderr(text)),
    ]
    this.all = [this.stdin, writable(this.writers[1]), writable(this.writers[2])]
    for (const [fd, value] of this.all.entries())
      Object.assign(value, { fd, ref: () => value, unref: () => value })
  }

  get isReading(): boolean {
    const { stdin } = this
    return (
      (stdin.readableFlowing === true || stdin.listenerCount('readable') > 0) && !stdin.destroyed
    )
  }
}

/** Replaces the three standard streams, also where `node:fs` reaches them. */
export function replaceStandardStreams(streams: StandardStreams): void {
  for (const [fd, name] of ['stdin', 'stdout', 'stderr'].entries())
    Object.defineProperty(process, name, { get: () => streams.all[fd], configurable: true })

  shortenConsoleLog(streams)

  const openStream = (fd: number, [options]: unknown[]) => {
    const encoding = typeof options === 'string' ? options : Object(options).encoding
    return fd === 0 && encoding ? streams.stdin.setEncoding(encoding) : streams.all[fd]
  }
  const write = (fd: number, [data, offset, length]: unknown[]): number => {
    const part = typeof data === 'string' ? data : partOf(data as Uint8Array, offset, length)
    streams.writers[fd]?.(part)
    return Buffer.byteLength(part)
  }
  intercept('createReadStream', openStream)
  intercept('createWriteStream', openStream)
  intercept('openSync', (fd) => fd)
  intercept('writeSync', write)
  intercept('writeFileSync', write)
  intercept('appendFileSync', write)
  intercept('write', (fd, args) => {
    process.nextTick(args.at(-1) as () => void, null, write(fd, args), args[0])
  })
  intercept('readSync', (_, [buffer, offset, length]) =>
    readBlocking(streams.link, partOf(buffer as Uint8Array, offset, length)),
  )
  for (const name of ['read', 'readFile', 'readFileSync', 'open'] as const) {
    intercept(name, () => streams.link.escape(`called fs.${name} on a standard stream`))
  }
}

/** Nodes send their messages with `console.log`, whose way through the stream is a large part of a step. */
function shortenConsoleLog(streams: StandardStreams): void {
  const { log, group, groupCollapsed } = console
  const streamWrite = Writable.prototype.write
  let mayIndent = false
  const noting =
    (real: typeof group) =>
    (...label: unknown[]) => {
      mayIndent = true
      real(...label)
    }
  Object.assign(console, {
    group: noting(group),
    groupCollapsed: noting(groupCollapsed),
    log(...values: unknown[]) {
      const { all, writers } = streams
      const stdout = all[1]
      const text = values[0]
      const isPlain = values.length === 1 && typeof text === 'string' && !mayIndent
      const isDirect =
        process.stdout === stdout && stdout.write === streamWrite && !stdout.writableCorked
      if (isPlain && isDirect) writers[1](`${text}\n`)
      else log(...values)
    },
  })
}

/** Replaces a function of `node:fs` for calls that name a standard stream. */
function intercept(name: keyof typeof fs, call: (fd: number, args: unknown[]) => unknown): void {
  const proxy = new Proxy(fs[name] as (...args: unknown[]) => unknown, {
    apply(real, self, args: unknown[]) {
      const fd = descriptors.get(
        name.endsWith('Stream') ? (Object(args[1]).fd ?? args[0]) : args[0],
      )
      return fd === undefined ? Reflect.apply(real, self, args) : call(fd, args.slice(1))
    },
  })
  Object.assign(fs, { [name]: proxy })
}

/** The part of a buffer that a call names, either by two numbers or by an object with both. */
function partOf(buffer: Uint8Array, offset: unknown, length: unknown): Uint8Array {
  const part = typeof offset === 'number' ? { offset, length } : { ...Object(offset) }
  const start = part.offset ?? 0
  return buffer.subarray(start, typeof part.length === 'number' ? start + part.length : undefined)
}

function readBlocking(link: HarnessLink, target: Uint8Array): number {
  while (link.unread.length === 0) link.wait({})
  const line = link.unread.shift()!
  const length = line.copy(target)
  if (length < line.length) link.unread.unshift(line.subarray(length))
  return length
}

function decoding(write: (text: string) => void): Write {
  const decoder = new StringDecoder()
  return (data) => write(typeof data === 'string' ? data : decoder.write(data))
}

function writable(write: Write): stream.Writable {
  return new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _encoding, done) {
      write(chunk)
      done()
    },
  })
}
