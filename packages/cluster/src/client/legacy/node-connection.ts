// Legacy, and frozen: a connection of `ClusterClient`. See cluster-client.ts.

import { connect, type Socket } from 'node:net'
import type { Address } from '../../network/address.ts'
import { connectionOptions } from '../../network/address.ts'
import { LineDecoder } from '../../wire/legacy/line-format.ts'

/** Called with the response, without its request id, or with undefined if there will be none. */
export type ReplyCallback = (answer: string | undefined) => void

/** A client's connection to one node. Any number of requests may be in flight. */
export class NodeConnection {
  readonly address: Address
  readonly #socket: Socket
  readonly #decoder = new LineDecoder(Number.MAX_SAFE_INTEGER)
  readonly #waiting = new Map<string, ReplyCallback>()
  #lines: string[] = []
  #wasOpen = false
  #isLost = false
  #closing = false

  constructor(address: Address) {
    this.address = address
    this.#socket = connect({ ...address, ...connectionOptions })
    this.#socket.on('connect', () => {
      this.#wasOpen = true
    })
    this.#socket.on('data', (chunk) => {
      for (const line of this.#decoder.feed(chunk as Buffer)) this.#answered(line)
    })
    this.#socket.on('error', () => {})
    this.#socket.on('close', () => this.close())
  }

  get name(): string {
    return `${this.address.host}:${this.address.port}`
  }

  /** Whether it was ever connected. If not, no request has left this process. */
  get wasOpen(): boolean {
    return this.#wasOpen
  }

  get isLost(): boolean {
    return this.#isLost
  }

  /** Sends a line with a request id. `notify` is called once, and never before this returns. */
  send(requestId: string, line: string, notify: ReplyCallback): void {
    if (this.#isLost) {
      setImmediate(() => notify(undefined))
      return
    }
    if (this.#lines.length === 0) setImmediate(() => this.#flush())
    this.#lines.push(`${requestId} ${line}`)
    this.#waiting.set(requestId, notify)
  }

  /** Stops waiting for the response to this request id. */
  forget(requestId: string): void {
    this.#notify(requestId, undefined)
  }

  close(): void {
    this.#isLost = true
    this.#socket.destroy()
    for (const requestId of this.#waiting.keys()) this.#notify(requestId, undefined)
  }

  /** Closes the connection once no request on it is pending. */
  closeWhenIdle(): void {
    this.#closing = true
    if (this.#waiting.size === 0) this.close()
  }

  #flush(): void {
    if (!this.#isLost) this.#socket.write(this.#lines.join(''))
    this.#lines = []
  }

  #answered(line: string): void {
    const space = line.indexOf(' ')
    this.#notify(line.slice(0, space), line.slice(space + 1))
  }

  #notify(requestId: string, answer: string | undefined): void {
    const notify = this.#waiting.get(requestId)
    if (notify === undefined) return
    this.#waiting.delete(requestId)
    notify(answer)
    if (this.#closing && this.#waiting.size === 0 && !this.#isLost) this.close()
  }
}
