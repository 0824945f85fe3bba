import type { ServerResponse } from 'node:http'

/** The text that is produced in one turn of the event loop. */
const charactersPerTurn = 256 << 10
/** The text of a longer chunk is not kept in memory. It is produced twice, first only to find its length. */
const maxKeptBytes = 1 << 20

/** One chunk of an HTTP body: its text, or a function that returns the same pieces of text at every call. */
export type Chunk = string | (() => Iterable<string>)

/** Text that is produced on demand. `undefined` ends the work of this turn of the event loop. */
type Pieces = Generator<string | undefined, void>

/** Divides a text that the client reads to its end before it parses it. */
export function* inLargeChunks(pieces: Iterable<string>): Generator<string, void> {
  let text = ''
  for (const piece of pieces) {
    if (text.length >= charactersPerTurn) {
      yield text
      text = ''
    }
    text += piece
  }
  yield text
}

function* unframed(chunks: Iterable<Chunk>): Pieces {
  for (const chunk of chunks) yield* typeof chunk === 'string' ? [chunk] : chunk()
}

/** The chunked transfer coding of RFC 9112, without the empty chunk that ends the body. */
function* framed(chunks: Iterable<Chunk>): Pieces {
  for (const chunk of chunks) yield* framedChunk(typeof chunk === 'string' ? () => [chunk] : chunk)
}

function* framedChunk(pieces: () => Iterable<string>): Pieces {
  let bytes = 0
  let kept = ''
  for (const text of inLargeChunks(pieces())) {
    if (bytes > 0) yield undefined
    bytes += Buffer.byteLength(text)
    kept = bytes > maxKeptBytes ? '' : kept + text
  }
  if (bytes === 0) return
  const sizeLine = `${bytes.toString(16)}\r\n`
  if (bytes <= maxKeptBytes) return yield `${sizeLine}${kept}\r\n`
  yield sizeLine
  yield* pieces()
  yield '\r\n'
}

/**
 * Writes the body of a response from lazy sequences of chunks, as fast as the client reads it.
 *
 * It frames the chunks itself. Node.js would make a chunk of each write, and merge those of one tick. So a large chunk
 * would have to be in memory at once, and the scheduler would take its reader for one that has stopped.
 */
export class ResponseBody {
  readonly #response: ServerResponse
  readonly #queue: { readonly pieces: Pieces; readonly heldBytes: number }[] = []
  readonly #drainListeners: (() => void)[] = []
  /** False for a client of HTTP/1.0, which has no chunks. */
  #isChunked = false
  #isEnding = false

  constructor(response: ServerResponse) {
    this.#response = response
    response.on('drain', () => setImmediate(() => this.#resume()))
  }

  get isFull(): boolean {
    return this.#queue.length > 0 || this.#response.writableNeedDrain
  }

  /** The memory behind the text that is not produced yet. */
  get heldBytes(): number {
    return this.#queue.reduce((sum, { heldBytes }) => sum + heldBytes, 0)
  }

  onDrain(listener: () => void): void {
    this.#drainListeners.push(listener)
  }

  /** Call it after `writeHead`, in which Node.js chooses the transfer coding. */
  write(chunks: Iterable<Chunk>, heldBytes: number): void {
    if (this.#isEnding) return
    this.#isChunked ||= this.#response.chunkedEncoding
    this.#response.chunkedEncoding = false
    const pieces = this.#isChunked ? framed(chunks) : unframed(chunks)
    if (this.#queue.push({ pieces, heldBytes }) === 1) this.#pump()
  }

  /** Ends the response after everything that was written. */
  end(): void {
    this.#isEnding = true
    if (this.#queue.length === 0) this.#finish()
  }

  #resume(): void {
    this.#pump()
    if (!this.isFull) for (const listener of this.#drainListeners) listener()
  }

  #pump(): void {
    const response = this.#response
    if (response.destroyed || response.writableEnded) return
    let text = ''
    while (this.#queue[0] && text.length < charactersPerTurn) {
      const { done, value } = this.#queue[0].pieces.next()
      if (done) this.#queue.shift()
      else if (value === undefined) break
      else text += value
    }
    const hasRoom = text === '' || response.write(text)
    if (this.#queue.length > 0 && hasRoom) setImmediate(() => this.#resume())
    else if (this.#queue.length === 0 && this.#isEnding) this.#finish()
  }

  #finish(): void {
    // Node.js then writes the empty chunk that ends the body.
    if (this.#isChunked) this.#response.chunkedEncoding = true
    this.#response.end()
  }
}
