import { CallError, codes } from '../wire/method.ts'
import type { Channel } from './channel.ts'

export interface StreamRequest {
  readonly method: string
  readonly request: Uint8Array
  /** Sent once a second for as long as the stream is open. */
  readonly keepAlive?: Uint8Array
  /** The stream fails if more than this is buffered. Messages that are already buffered are still delivered. */
  readonly maxUnreadBytes: number
  /** Any of them ends the stream, without an error. */
  readonly signals: readonly AbortSignal[]
}

const keepAliveMs = 1_000

/**
 * The messages of one stream.
 * @throws CallError if the stream breaks, and what `Channel.open` throws
 */
export async function* streamMessages(
  channel: Channel,
  { method, request, keepAlive, maxUnreadBytes, signals }: StreamRequest,
): AsyncGenerator<Uint8Array, void> {
  const unread: Uint8Array[] = []
  let unreadBytes = 0
  let end: { readonly error: CallError | undefined } | undefined
  let wake = () => {}
  const ended = (error?: CallError) => {
    end ??= { error }
    wake()
  }
  const stream = await channel.open(method, {
    ended,
    message: (body) => {
      // A copy, since a view would keep its whole chunk in memory.
      unread.push(Buffer.from(body))
      unreadBytes += body.length
      wake()
      if (unreadBytes <= maxUnreadBytes) return
      stream.close()
      ended(new CallError(codes.unavailable, 'the stream is read too slowly'))
    },
  })
  const timer = keepAlive && setInterval(() => stream.send(keepAlive), keepAliveMs).unref()
  const stop = () => {
    for (const signal of signals) signal.removeEventListener('abort', stop)
    clearInterval(timer)
    stream.close()
    ended()
  }
  for (const signal of signals) signal.addEventListener('abort', stop)
  try {
    stream.send(request)
    while (!signals.some(({ aborted }) => aborted)) {
      const body = unread.shift()
      if (body) {
        unreadBytes -= body.length
        yield body
      } else if (end?.error) throw end.error
      else if (end) return
      else {
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      }
    }
  } finally {
    stop()
  }
}
