import type { NodeSummary, Presentation } from '@quorate/protocol-api'

/** A viewer has this many default colours. Higher numbers are given only while these are all taken. */
const defaultColours = 5

/**
 * Gives each block that is some node's head a colour that no other head has. A presentation sees one node at a time, so
 * it can only derive a colour from the block's hash, and two such colours often collide.
 */
export class HeadColours {
  /** The head and the colour of each holder. A node that is down keeps them. */
  readonly #held = new Map<string, { readonly head: string; readonly hue: number }>()
  #latestHue = 0

  /** Undefined unless the presentation draws a tree of blocks. */
  static of({ chain, picture }: Presentation): HeadColours | undefined {
    return chain || picture?.kind === 'slots' ? new HeadColours() : undefined
  }

  /** @param holder names the node, or the copy of a twin */
  coloured(holder: string, summary: NodeSummary): NodeSummary {
    const { period, value } = summary
    if (period?.name !== 'block' || value === undefined) return summary
    const head = `${period.number} ${value}`
    const held = this.#held.get(holder)
    const hue = held?.head === head ? held.hue : this.#hueFor(head)
    this.#held.set(holder, { head, hue })
    return { ...summary, period: { ...period, hue, isHead: true } }
  }

  /** The default colours take turns, so that a new block does not look like the blocks just before it. */
  #hueFor(head: string): number {
    const held = [...this.#held.values()]
    const same = held.find((one) => one.head === head)
    if (same) return same.hue
    const taken = new Set(held.map(({ hue }) => hue))
    for (let turn = 0; ; turn += 1) {
      const hue = turn < defaultColours ? 1 + ((this.#latestHue + turn) % defaultColours) : turn + 1
      if (taken.has(hue)) continue
      this.#latestHue = hue
      return hue
    }
  }
}
