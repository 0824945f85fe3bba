import type { ServerResponse } from 'node:http'

/** The text that is produced in one turn of the event loop. */
const charactersPerTurn = 256 << 10

/** The chunks of an HTTP body, made on demand. `undefined` ends the work of this turn of the event loop. */
export type Chunks = Iterable<string | Buffer | undefined>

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

/** One message of a stream. It is not divided, because some clients of etcd parse each chunk as a JSON document. */
export function* inOneChunk(pieces: Iterable<string>): Chunks {
  const earlier: Buffer[] = []
  let last: string | undefined
  for (const text of inLargeChunks(pieces)) {
    if (last !== undefined) {
      earlier.push(Buffer.from(last))
      yield undefined
    }
    last = text
  }
  yield earlier.length === 0 ? last : Buffer.concat([...earlier.splice(0), Buffer.from(last ?? '')])
}

/** Writes the body of a response from lazy sequences of chunks, as fast as the client reads it. */
export class ResponseBody {
  readonly #response: ServerResponse
  readonly #queue: {
    readonly chunks: Iterator<string | Buffer | undefined>
    readonly heldBytes: number
  }[] = []
  readonly #drainListeners: (() => void)[] = []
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

  write(chunks: Chunks, heldBytes: number): void {
    if (this.#isEnding) return
    if (this.#queue.push({ chunks: chunks[Symbol.iterator](), heldBytes }) === 1) this.#pump()
  }

  /** Ends the response after everything that was written. */
  end(): void {
    this.#isEnding = true
    if (this.#queue.length === 0) this.#response.end()
  }

  #resume(): void {
    this.#pump()
    if (!this.isFull) for (const listener of this.#drainListeners) listener()
  }

  #pump(): void {
    const response = this.#response
    if (response.destroyed || response.writableEnded) return
    let hasRoom = true
    for (let length = 0; this.#queue[0] && length < charactersPerTurn; ) {
      const { done, value: chunk } = this.#queue[0].chunks.next()
      if (done) this.#queue.shift()
      else if (chunk === undefined) break
      else {
        hasRoom = this.#writeChunk(chunk)
        length += chunk.length
      }
    }
    if (this.#queue.length > 0 && hasRoom) setImmediate(() => this.#resume())
    else if (this.#queue.length === 0 && this.#isEnding) response.end()
  }

  /**
   * Node.js corks the response for the rest of the tick, and recent versions then merge its chunks. It does not if the
   * socket is corked already, which still makes one system call of all chunks.
   */
  #writeChunk(chunk: string | Buffer): boolean {
    const { socket } = this.#response
    if (socket?.writableCorked === 0) {
      socket.cork()
      process.nextTick(() => socket.uncork())
    }
    return this.#response.write(chunk)
  }
}
