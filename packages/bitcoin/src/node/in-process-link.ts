import type { NakamotoMessage } from '@quorate/protocols/nakamoto'
import type { ConnectedPeer, RegtestNode } from './regtest-node.ts'

/**
 * Connects two nodes in one process. Messages are delivered before the call that caused them returns, so
 * both nodes have the same chain as soon as a block is mined or the link is made.
 */
export class InProcessLink {
  readonly #ends: ConnectedPeer[] = []
  readonly #underway: { readonly to: 0 | 1; readonly message: NakamotoMessage }[] = []
  #delivering = false

  constructor(one: RegtestNode, other: RegtestNode) {
    for (const [to, node] of [
      [1, one],
      [0, other],
    ] as const) {
      const end = node.join((message) => this.#send(to, message))
      if (end === undefined) {
        this.cut()
        throw new RangeError('a node has no free slot for another peer')
      }
      this.#ends.push(end)
    }
    this.#deliver()
    for (const { host, machine } of [one, other]) host.step(() => machine.offerPool())
  }

  cut(): void {
    for (const end of this.#ends.splice(0)) end.leave()
  }

  #send(to: 0 | 1, message: NakamotoMessage): void {
    this.#underway.push({ to, message })
    // The first node sends before the second has joined.
    if (this.#ends.length === 2) this.#deliver()
  }

  /** One message after the other, so that no node is called from inside its own step. */
  #deliver(): void {
    if (this.#delivering) return
    this.#delivering = true
    try {
      for (let next = this.#underway.shift(); next; next = this.#underway.shift()) {
        this.#ends[next.to]?.receive(next.message)
      }
    } finally {
      this.#delivering = false
    }
  }
}
