import type { AnyNode, Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { blockText } from './block-text.ts'

/** A block that some node counted as final, and when. */
interface FinalBlock {
  readonly id: string
  readonly node: NodeId
  readonly event: number
}

/** The last block of a chain, which identifies the whole chain. */
interface ChainEnd {
  readonly id: string
  readonly height: number
  readonly parent: ChainEnd | undefined
}

/**
 * Common prefix at depth k (Garay, Kiayias and Leonardos 2015): chains agree, now and later, except for
 * their last blocks. Once a block has k confirmations at one node, no node ever has another block at
 * that height or disconnects it.
 */
export class CommonPrefix<N extends AnyNode & { readonly activeChain: readonly string[] }>
  implements Checker<N>
{
  readonly property = 'common prefix'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly confirmations: number
  /** The end of each node's active chain; undefined while it is not known what it is. */
  private readonly ends: (ChainEnd | undefined)[]
  /** Every block that any node ever adopted. */
  private readonly known: Map<string, ChainEnd>
  /** The block looked up last, cached because all nodes adopt the newest block. */
  private last: ChainEnd
  /** By height: the first block that had enough confirmations. */
  private readonly final: FinalBlock[] = []

  constructor(nodes: number, confirmations: number, genesis: string) {
    this.confirmations = confirmations
    const root = { id: genesis, height: 0, parent: undefined }
    this.known = new Map([[genesis, root]])
    this.last = root
    this.ends = new Array<ChainEnd>(nodes).fill(root)
  }

  get examined(): Examined {
    return examined(Math.max(0, this.final.length - 1), 'confirmed block')
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'adopted') return
    let end = this.ends[node]
    if (end === undefined) return
    const fork = output.height - output.connected.length
    if (output.disconnected > 0) end = this.disconnect(node, end, fork, moment)
    for (const id of output.connected) {
      end = this.after(end, id)
      if (end.height < this.final.length) this.compare(node, end, end.height, moment)
    }
    this.ends[node] = end
    this.finalise(node, end, moment)
  }

  crashed(node: NodeId): void {
    this.ends[node] = undefined
  }

  restarted(id: NodeId, node: N, moment: Moment): void {
    const [genesis, ...blocks] = node.activeChain as [string, ...string[]]
    let end = this.known.get(genesis) as ChainEnd
    for (const block of blocks) end = this.after(end, block)
    this.ends[id] = end
    const last = Math.min(end.height, this.final.length - 1)
    if (last >= 0) this.compare(id, end, last, moment)
    this.finalise(id, end, moment)
  }

  private after(parent: ChainEnd, id: string): ChainEnd {
    if (id !== this.last.id) this.last = this.known.get(id) ?? this.add(parent, id)
    return this.last
  }

  private add(parent: ChainEnd, id: string): ChainEnd {
    const end = { id, height: parent.height + 1, parent }
    this.known.set(id, end)
    return end
  }

  /** @returns the chain up to the fork */
  private disconnect(node: NodeId, end: ChainEnd, fork: number, moment: Moment): ChainEnd {
    const above = this.final[fork + 1]
    if (above !== undefined && at(end, fork + 1).id === above.id) {
      this.report(
        node,
        above,
        moment,
        `node ${node} disconnected block ${blockText(above.id)} of height ${fork + 1}, which had ${this.confirmations} confirmations at node ${above.node}`,
      )
    }
    return at(end, fork)
  }

  private finalise(node: NodeId, end: ChainEnd, moment: Moment): void {
    const highest = end.height + 1 - this.confirmations
    if (this.final.length > highest) return
    const last = this.final.length - 1
    if (last >= 0) this.compare(node, end, last, moment)
    for (let height = last + 1; height <= highest; height += 1) {
      this.final.push({ id: at(end, height).id, node, event: moment.event })
    }
  }

  /** Checks the block at this height against the final one. Chains that agree there also agree below. */
  private compare(node: NodeId, end: ChainEnd, height: number, moment: Moment): void {
    const final = this.final[height] as FinalBlock
    const own = at(end, height).id
    if (own === final.id) return
    this.report(
      node,
      final,
      moment,
      `at height ${height} node ${node} has block ${blockText(own)}, but ${blockText(final.id)} had ${this.confirmations} confirmations at node ${final.node}`,
    )
  }

  private report(node: NodeId, final: FinalBlock, moment: Moment, message: string): void {
    this.violation ??= {
      property: this.property,
      message,
      nodes: [final.node, node],
      events: [final.event, moment.event],
    }
  }
}

/** The common prefix as an invariant, which sees only the chains that these nodes have now. */
export function commonPrefixNow(
  nodes: ReadonlyMap<NodeId, AnyNode & { readonly activeChain: readonly string[] }>,
  confirmations: number,
): Pick<Violation, 'nodes' | 'message'> | undefined {
  // The chain with the most blocks has the most final ones, so the others are compared with it.
  const byLength = [...nodes].sort(([, a], [, b]) => b.activeChain.length - a.activeChain.length)
  const genesis = byLength[0]?.[1].activeChain[0] ?? ''
  const checker = new CommonPrefix(0, confirmations, genesis)
  for (const [id, node] of byLength) checker.restarted(id, node, { event: 0, timeMicros: 0 })
  const { violation } = checker
  return violation && { nodes: violation.nodes, message: violation.message }
}

/** The block of a chain at a height. */
function at(end: ChainEnd, height: number): ChainEnd {
  let block = end
  while (block.height > height) block = block.parent as ChainEnd
  return block
}
