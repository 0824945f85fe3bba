import { CallError, codes } from '../wire/method.ts'
import type { Channel } from './channel.ts'
import type { WatchProgress } from './watch-progress.ts'

export interface StreamRequest {
  readonly method: string
  readonly request: Uint8Array
  readonly progress?: WatchProgress
  /** The stream fails if more than this is buffered. Messages that are already buffered are still delivered. */
  readonly maxUnreadBytes: number
  /** Any of them ends the stream, without an error. */
  readonly signals: readonly AbortSignal[]
}

/**
 * The messages of one stream.
 * @throws CallError if the stream breaks, and what `Channel.open` throws
 */
export async function* streamMessages(
  channel: Channel,
  { method, request, progress, maxUnreadBytes, signals }: StreamRequest,
): AsyncGenerator<Uint8Array, void> {
  const unread: Uint8Array[] = []
  let unreadBytes = 0
  let end: { readonly error: CallError | undefined } | undefined
  let wake = () => {}
  const ended = (error?: CallError) => {
    end ??= { error }
    progress?.ended()
    wake()
  }
  const stream = await channel.open(method, {
    ended,
    message: (body) => {
      progress?.received(stream)
      // A copy, since a view would keep its whole chunk in memory.
      unread.push(Buffer.from(body))
      unreadBytes += body.length
      wake()
      if (unreadBytes <= maxUnreadBytes) return
      stream.close()
      ended(new CallError(codes.unavailable, 'the stream is read too slowly'))
    },
  })
  const stop = () => {
    for (const signal of signals) signal.removeEventListener('abort', stop)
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
