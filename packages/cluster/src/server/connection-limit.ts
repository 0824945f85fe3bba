import type { Socket } from 'node:net'
import { descriptorLimit } from '@quorate/operating-system/descriptor-limit'
import { defaultClientLimits } from '../config/client-flags.ts'
import { errorPhrases } from '../wire/call-error-kind.ts'

/** Beyond the limit, this many connections are kept briefly, to answer a probe or to say why they are refused. */
const maxExtra = 256
const extraLifeMs = 5_000
/** File descriptors for the extra connections, peers, the log and snapshots. */
const reservedDescriptors = 512
const warningIntervalMs = 10_000

export interface ConnectionLimitOptions {
  readonly maxConnections?: number | undefined
  /** Writes a line to the node's log. */
  readonly warn?: ((message: string) => void) | undefined
}

/** Limits the connections of clients, so that they can use up neither memory nor file descriptors. */
export class ConnectionLimit {
  readonly #max: number
  readonly #maxExtra: number
  readonly #refusal: string
  readonly #warn: ConnectionLimitOptions['warn']
  /** By their addresses, which a TLS socket shares with the socket under it. The oldest is first. */
  readonly #extra = new Map<string, Socket>()
  #open = 0
  #refused = 0
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(
    { maxConnections = defaultClientLimits.maxConnections, warn }: ConnectionLimitOptions,
    descriptors = descriptorLimit(),
  ) {
    const reserved = Math.min(reservedDescriptors, Math.ceil(descriptors / 4))
    this.#max = Math.min(maxConnections, descriptors - reserved)
    this.#maxExtra = Math.min(maxExtra, reserved / 2)
    this.#warn = warn
    const remedy =
      this.#max === maxConnections
        ? 'raise --max-connections'
        : `raise its limit of ${descriptors} file descriptors (ulimit -n)`
    this.#refusal = `${errorPhrases.overloaded} connections: this node serves at most ${this.#max}. Close some, or ${remedy}`
  }

  /** Counts a new connection until it closes. */
  add(socket: Socket): void {
    if (this.#open < this.#max) {
      this.#open += 1
      socket.on('close', () => {
        this.#open -= 1
      })
      return
    }
    const key = addressesOf(socket)
    const timer = setTimeout(() => socket.destroy(), extraLifeMs).unref()
    socket.on('close', () => {
      clearTimeout(timer)
      if (this.#extra.get(key) === socket) this.#extra.delete(key)
    })
    this.#extra.set(key, socket)
    // The oldest makes room, so that idle connections cannot keep a probe out.
    for (const [oldKey, oldest] of this.#extra) {
      if (this.#extra.size <= this.#maxExtra) break
      this.#extra.delete(oldKey)
      oldest.destroy()
    }
    this.#refused += 1
    if (performance.now() - this.#warnedMs < warningIntervalMs) return
    this.#warnedMs = performance.now()
    this.#warn?.(`${this.#refusal} (${this.#refused} over the limit so far)`)
  }

  /** Why a connection may only use the probes and the metrics; undefined if it is within the limit. */
  refusalOf(socket: Socket): string | undefined {
    return this.#extra.size > 0 && this.#extra.has(addressesOf(socket)) ? this.#refusal : undefined
  }
}

function addressesOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join(' ')
}
