import { headerOnly, methods } from '../wire/etcd-api.ts'
import type { Link, OpenStream } from './link.ts'

const intervalMs = 1_000
const timeoutMs = 10_000

/**
 * Asks a node how far the watches of one connection have come, with one request for all of them. Without
 * that, a watch on an idle key would resume at a revision that was compacted long ago.
 */
class LinkProgress {
  /** The number of requests that were sent. */
  asked = 0
  /** The latest response, and the number of its request. */
  latest = { request: 0, revision: 0 }
  readonly #link: Link
  readonly #streams = new Set<OpenStream>()
  #timer: NodeJS.Timeout | undefined
  #isAsking = false

  constructor(link: Link) {
    this.#link = link
  }

  add(stream: OpenStream): void {
    this.#streams.add(stream)
    this.#timer ??= setInterval(() => void this.#ask(), intervalMs).unref()
  }

  delete(stream: OpenStream): void {
    this.#streams.delete(stream)
    if (this.#streams.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  async #ask(): Promise<void> {
    if (this.#isAsking) return
    this.#isAsking = true
    this.asked += 1
    try {
      const response = await this.#link.call(methods.watchProgress, new Uint8Array(), timeoutMs)
      this.latest = {
        request: this.asked,
        revision: headerOnly.decode(response).header?.revision ?? 0,
      }
    } catch {
      // The next request tries again.
    }
    this.#isAsking = false
  }
}

const progressOfLinks = new WeakMap<Link, LinkProgress>()

/** Follows the progress of one watch stream. */
export class WatchProgress {
  /** Once the stream has ended: a revision up to which all its events had arrived, or 0. */
  revision = 0
  #stop: (() => void) | undefined

  /** To be called for each message as it arrives. The first one shows that the node knows the watch. */
  received(stream: OpenStream): void {
    if (this.#stop || stream.link === undefined) return
    const progress = progressOfLinks.get(stream.link) ?? new LinkProgress(stream.link)
    progressOfLinks.set(stream.link, progress)
    const askedBefore = progress.asked
    progress.add(stream)
    this.#stop = () => {
      this.#stop = () => {}
      progress.delete(stream)
      if (progress.latest.request > askedBefore) this.revision = progress.latest.revision
    }
  }

  /** To be called as soon as no more messages are taken. */
  ended(): void {
    this.#stop?.()
  }
}
