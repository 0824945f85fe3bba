// Names what a host sends without its ids and values, so that one line of a program always sends the same thing.

import type { SegmentWords } from './segment-words.ts'

/** A kind of thing that a host sends or writes. */
export interface HostOutput {
  /** Words that follow the host's name: `sends HSET payments`. */
  readonly words: string
  /** Whether it is known to change nothing. A crash there has the same effect as a crash at the next change. */
  readonly isRead?: boolean
  /** Whether a database tells its client that a write is committed. A fault just before this loses that reply. */
  readonly confirmsCommit?: boolean
}

/** These set up a connection or a transaction, and have no effect on the data. */
const connectionCommands = new Set(
  'AUTH CLIENT COMMAND CONFIG EXEC HELLO INFO MULTI PING PSUBSCRIBE QUIT SCRIPT SELECT SUBSCRIBE'.split(
    ' ',
  ),
)
const readCommands = new Set(
  `EXISTS GET HEXISTS HGET HGETALL HKEYS HLEN HMGET HSCAN HVALS KEYS LINDEX LLEN LPOS LRANGE MGET PTTL SCAN SCARD
  SISMEMBER SMEMBERS SSCAN TIME TTL TYPE UNWATCH WATCH XINFO XLEN XPENDING XRANGE XREAD XREVRANGE ZCARD ZCOUNT ZRANGE
  ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYSCORE ZSCORE`.split(/\s+/),
)
/** A longer part of a key or a path is probably an id. */
const maxPartLength = 20
const maxParts = 4

/** A key, a route or a path, with `*` for each part that looks like an id. */
export function withoutIds(name: string): string {
  const isId = (part: string) =>
    part.length > maxPartLength || /[^ -~]/.test(part) || (/\d/.test(part) && !/^v\d$/.test(part))
  return name
    .split(/([:/.])/, 2 * maxParts - 1 + (name.startsWith('/') ? 2 : 0))
    .map((part) => (isId(part) ? '*' : part))
    .join('')
}

/** No crash comes between the commands of one write, so the write is named by the first that changes anything. */
export function outputOfWrite(outputs: readonly HostOutput[]): HostOutput | undefined {
  return outputs.find(({ isRead }) => !isRead) ?? outputs[0]
}

/** The output of the Redis commands in one write. */
export function batchOutput(commands: readonly (readonly string[])[]): HostOutput | undefined {
  return outputOfWrite(commands.flatMap((command) => redisOutput(command) ?? []))
}

/** @returns undefined for a command that only sets up the connection */
function redisOutput([given = '', ...args]: readonly string[]): HostOutput | undefined {
  const name = given.toUpperCase()
  if (connectionCommands.has(name) || !/^[A-Z_.]+$/.test(name)) return undefined
  const sends = (...words: (string | undefined)[]) => `sends ${words.filter(Boolean).join(' ')}`
  if (!name.startsWith('EVAL'))
    return { words: sends(name, args[0] && withoutIds(args[0])), isRead: readCommands.has(name) }
  // A client sends a script as its text at first and as its hash later, and a fix changes both.
  const [, keyCount = '0', key = ''] = args
  const keys = Number(keyCount) > 0 ? withoutIds(key) : undefined
  return { words: sends('EVAL', keys, `with ${Math.max(0, args.length - 2)} arguments`) }
}

/** `POST /orders/*` for `POST /orders/17?retry=1`. */
export function routeOf(request: string): string {
  const [method, path = ''] = request.replace(/\?.*/, '').split(' ')
  return `${method} ${withoutIds(path)}`.trimEnd()
}

/** The label of a call has the method of gRPC, or that of HTTP with the path. */
export function http2Output({ label }: SegmentWords): HostOutput {
  return {
    words: `sends ${label.replace(/\/\S*/, (path) => withoutIds(path.replace(/\?.*/, '')))}`,
  }
}

/** In an unknown protocol, the first words of a message mostly name its type. */
export function plainOutput({ label, detail }: SegmentWords): HostOutput {
  const words = /^\W*([a-z_]{2,20})\b(?:\W+([a-z_]{2,20})\b)?/i.exec(detail)
  return { words: ['sends', label, words?.[1], words?.[2]].filter(Boolean).join(' ') }
}
