import type { Stats } from 'node:fs'
import type {
  OutgoingHttpHeaders,
  ServerHttp2Stream,
  ServerStreamFileResponseOptions,
} from 'node:http2'
import { wrapFunction } from '../../wrapping.ts'

const fs = process.getBuiltinModule('node:fs')

/** A path for `respondWithFile`. A descriptor or a `FileHandle` for `respondWithFD`. */
type Source = string | number | { readonly fd: number }

interface Range {
  readonly offset?: number | undefined
  readonly length?: number | undefined
}

type StatCheck = (stats: Stats, headers: OutgoingHttpHeaders, range?: Range) => unknown
type Options = Omit<ServerStreamFileResponseOptions, 'statCheck'> & { statCheck?: StatCheck }

/**
 * A server stream reads a file natively, on the real thread pool, so the real clock would decide how the frames of
 * two responses interleave. This lets Node.js open and check the file, and then takes over in the hook `statCheck`.
 */
export function replaceFileResponses(prototype: object): void {
  for (const method of ['respondWithFile', 'respondWithFD']) {
    wrapFunction<void, ServerHttp2Stream>(prototype, method, (real, args, stream) => {
      const [source, given, options = {}] = args as [Source, unknown, Options | undefined]
      // Node.js has the errors for bad options.
      if (Object(options) !== options || typeof (options.statCheck ?? send) !== 'function')
        return real(...args)
      const statCheck: StatCheck = (stats, headers, range) => {
        const isWanted = options.statCheck?.call(stream, stats, headers, range) !== false
        if (!isWanted || stream.headersSent) return false
        const bytes = read(source, stats, range ?? options)
        if (method === 'respondWithFile') headers['content-length'] = bytes.length
        send(stream, headers, bytes, options)
        return false
      }
      return real(source, given, { ...options, statCheck })
    })
  }
}

function read(source: Source, { size }: Stats, { offset = 0, length = -1 }: Range): Buffer {
  const start = Math.max(offset, 0)
  const end = length < 0 ? size : Math.min(start + length, size)
  const file = Object(source).fd ?? source
  if (typeof file !== 'number') return fs.readFileSync(file).subarray(start, end)
  const bytes = Buffer.alloc(Math.max(end - start, 0))
  return bytes.subarray(0, fs.readSync(file, bytes, 0, bytes.length, start))
}

function send(
  stream: ServerHttp2Stream,
  headers: OutgoingHttpHeaders,
  bytes: Buffer,
  { waitForTrailers = false }: Options,
): void {
  // The headers already have a date, if the program wants one.
  const options = { waitForTrailers, sendDate: false }
  stream.respond(headers, options)
  stream.end(bytes)
}
