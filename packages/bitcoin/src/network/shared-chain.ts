import { equalBytes } from '@quorate/protocol-api'
import { type BlockEntry, forkPoint } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'

/**
 * The part of a node's active chain that another node is known to have followed. The evidence is a tip that a peer has
 * reported, or a block of another miner. Only the blocks survive a restart.
 */
export class SharedChain {
  readonly #node: RegtestNode
  readonly #ownScript: Uint8Array
  #end: BlockEntry
  /** The tip at the last update. Its blocks have been searched for other miners. */
  #searched: BlockEntry | undefined

  /** @param ownScript the script that receives this node's rewards */
  constructor(node: RegtestNode, ownScript: Uint8Array) {
    this.#node = node
    this.#ownScript = ownScript
    this.#end = node.tip.ancestor(0)
  }

  /** @returns the height of the last shared block */
  update(peerTips: readonly string[]): number {
    const { tip, machine } = this.#node
    let end = forkPoint(this.#end, tip)
    for (const entry of peerTips.flatMap((id) => machine.entryOf(id) ?? [])) {
      const fork = forkPoint(entry, tip)
      if (fork.height > end.height) end = fork
    }
    let block = tip
    while (block.height > end.height && block !== this.#searched) {
      if (this.#isOwn(block)) block = block.parent as BlockEntry
      else end = block
    }
    this.#end = end
    this.#searched = tip
    return end.height
  }

  #isOwn(block: BlockEntry): boolean {
    const reward = this.#node.machine.bodyOf(block)?.transactions[0]?.outputs[0]
    return reward !== undefined && equalBytes(reward.lockingScript, this.#ownScript)
  }
}
