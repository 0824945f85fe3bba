import type { ServerResponse } from 'node:http'

/** The text that is produced in one turn of the event loop. */
const charactersPerTurn = 256 << 10

/** Writes the body of a response from lazy sequences of text, as fast as the client reads it. */
export class ResponseBody {
  readonly #response: ServerResponse
  readonly #queue: { readonly pieces: Iterator<string>; readonly heldBytes: number }[] = []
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

  write(pieces: Iterable<string>, heldBytes: number): void {
    if (this.#isEnding) return
    if (this.#queue.push({ pieces: pieces[Symbol.iterator](), heldBytes }) === 1) this.#pump()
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
    let text = ''
    for (
      let pieces = this.#queue[0]?.pieces;
      pieces && text.length < charactersPerTurn;
      pieces = this.#queue[0]?.pieces
    ) {
      const piece = pieces.next()
      if (piece.done) this.#queue.shift()
      else text += piece.value
    }
    const hasRoom = text === '' || response.write(text)
    if (this.#queue.length > 0 && hasRoom) setImmediate(() => this.#resume())
    else if (this.#queue.length === 0 && this.#isEnding) response.end()
  }
}
