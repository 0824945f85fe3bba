import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { Call, Channel } from '../client/channel.ts'
import { finalError } from '../client/failures.ts'
import type { OpenStream, StreamListener } from '../client/link.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { methods } from '../wire/etcd-api.ts'
import { closedError } from './local-route.ts'

/** Long enough for an election. Without a majority, the pending calls would not finish anyway. */
const maxDrainMs = 5_000
const pollMs = 5

/** A channel that can refuse new calls while the pending ones finish. */
export class DrainingChannel implements Channel {
  readonly #channel: Channel
  readonly #host: ProcessHost
  #pending = 0
  #isDraining = false
  readonly #ended = () => {
    this.#pending -= 1
  }

  constructor(channel: Channel, host: ProcessHost) {
    this.#channel = channel
    this.#host = host
  }

  call(call: Call): Promise<Uint8Array> {
    // Locks are held until the pending calls have finished, and released afterwards.
    if (call.method === methods.leaseKeepAlive) return this.#channel.call(call)
    // Once the node has stopped, the inner channel refuses the call, and names a fatal error.
    if (this.#isDraining && this.#host.isRunning && call.method !== methods.leaseRevoke) {
      // A caller that retries in a loop must not starve the event loop, which the drain needs.
      return nextTurn().then(() => Promise.reject(finalError(call.what, closedError(), false)))
    }
    return this.track(this.#channel.call(call))
  }

  open(method: string, listener: StreamListener): Promise<OpenStream> {
    return this.#channel.open(method, listener)
  }

  close(): void {
    this.#channel.close()
  }

  /** Makes `drain` wait for this work too. */
  track<Result>(work: Promise<Result>): Promise<Result> {
    this.#pending += 1
    work.then(this.#ended, this.#ended)
    return work
  }

  /** Refuses new calls, and waits for the pending ones. If the node has failed, they fail at once. */
  async drain(): Promise<void> {
    this.#isDraining = true
    const endMs = performance.now() + maxDrainMs
    while (this.#pending > 0 && this.#host.isRunning && performance.now() < endMs)
      await sleep(pollMs)
    if (!this.#host.isRunning) this.close()
  }
}
