import { ProofOfWork } from '@quorate/cluster/mining/proof-of-work'
import { checkHashRate } from './hash-rate.ts'
import type { StoredNode } from './stored-node.ts'
import type { TakeBack } from './take-back.ts'

/** Gives a node a mining thread, and decides whether it mines, how fast, and on which branch. */
export class NodeMiner {
  readonly #stored: StoredNode
  readonly #work: ProofOfWork
  #hashesPerSecond = 0
  #takeBack: TakeBack | undefined

  constructor(stored: StoredNode, log: (line: string) => void) {
    const { host, machine } = stored.node
    this.#stored = stored
    this.#work = new ProofOfWork({
      template: () => host.step(() => machine.template()),
      mined: (header) => host.step(() => machine.mined(header)),
      // A node that has silently stopped mining would mislead its owner.
      failed: (error) => {
        throw error
      },
    })
    host.miner = this.#work
    machine.policy.order = () => ({ payTo: stored.key.scriptPubKey, ...this.#takeBack?.order })
    machine.policy.mined = (entry) => {
      this.#takeBack?.extend(entry)
      log(`Mined block ${entry.height}${machine.isActive(entry) ? '' : ' of a secret branch'}.`)
    }
  }

  get hashesPerSecond(): number {
    return this.#hashesPerSecond
  }

  /** @throws RangeError */
  set hashesPerSecond(rate: number) {
    checkHashRate(rate)
    this.#hashesPerSecond = rate
    this.#work.setHashRate(rate)
    this.restart()
  }

  get takeBack(): TakeBack | undefined {
    return this.#takeBack
  }

  set takeBack(attempt: TakeBack | undefined) {
    this.#takeBack = attempt
    this.restart()
  }

  /** Drops the current candidate block, and applies the node's settings. */
  restart(): void {
    const { node, settings } = this.#stored
    const { host, machine } = node
    machine.policy.name = settings.name
    machine.policy.isMining = settings.hasChain && this.#hashesPerSecond > 0
    host.stopMining()
    host.step(() => machine.mineOn(machine.tip))
  }

  async close(): Promise<void> {
    this.#stored.node.host.miner = undefined
    await this.#work.close()
  }
}
