import type { Block } from '@quorate/bitcoin-rules/block'
import type { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { BlockEffects } from '../block-effects.ts'
import type { BlockEntry } from '../block-index.ts'
import type { Nakamoto } from '../nakamoto.ts'

/**
 * One chain as arrays indexed by height. Nodes that are hundreds of routine blocks behind copy from
 * them.
 */
export class RoutineChain {
  private readonly ids: Identifier[] = []
  private readonly blocks: Block[] = []
  private readonly records: unknown[] = []
  private readonly coins: CoinSet[] = []

  /** As `extend`, for each block up to `tip`. None of them changes the node's own coins. Returns their records. */
  extend(node: Nakamoto, tip: BlockEntry): readonly unknown[] {
    const { activeChain, blocks } = node
    if (tip.height < activeChain.length) return []
    this.follow(tip, node.index.noCoins)
    const records = this.records.slice(activeChain.length, tip.height + 1)
    for (let height = activeChain.length; height <= tip.height; height += 1) {
      activeChain.push(this.ids[height] as Identifier)
      blocks.push(this.blocks[height] as Block)
    }
    node.activeTip = tip.id
    node.coins = this.coins[tip.height] as CoinSet
    return records
  }

  /** Switches the arrays to a chain that contains `tip`. */
  private follow(tip: BlockEntry, noCoins: CoinSet): void {
    const { ids, blocks, coins } = this
    const missing: BlockEntry[] = []
    for (let at: BlockEntry | undefined = tip; at && ids[at.height] !== at.id; at = at.parent)
      missing.push(at)
    if (missing.length > 0) ids.length = tip.height + 1 - missing.length
    for (const entry of missing.reverse()) {
      const { id, height, sound, effects } = entry
      this.records[height] = sound && entry.extension(sound)
      ids[height] = id
      blocks[height] = sound as Block
      coins[height] = (coins[height - 1]?.after(effects as BlockEffects) as CoinSet) ?? noCoins
    }
  }
}
