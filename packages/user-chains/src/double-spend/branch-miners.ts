import type { Random } from '@quorate/protocol-api'
import type { MiningPolicy } from '../declaration.ts'
import { type GroupMember, MinerGroup, nextFindMs } from '../miner-group.ts'
import { allOf, type Fork, type FoundBlock, Observer, type Received } from './observer.ts'

/** The miners of one branch of a fork. */
export class BranchMiners {
  readonly observer: Observer
  readonly group: MinerGroup<number>
  readonly #fork: Fork
  readonly #branch: FoundBlock[]

  /** @param other what they have received of the other branch */
  constructor(
    fork: Fork,
    branch: FoundBlock[],
    members: readonly GroupMember[],
    { policy, other }: { readonly policy?: MiningPolicy; readonly other?: Received } = {},
  ) {
    this.observer = new Observer(fork, other ? [allOf(branch), other] : [allOf(branch)])
    const tip = branch.at(-1) ?? fork.base
    this.group = new MinerGroup(fork.rules, members, tip, this.observer, policy)
    this.#fork = fork
    this.#branch = branch
  }

  get tip(): FoundBlock {
    return this.group.tip
  }

  /** Adds a block to the branch. */
  find(atMs: number, random: Random): void {
    const block = this.group.blockAt(atMs, random.next(), random.next())
    block.data = Math.floor(atMs)
    this.#branch.push(block)
    this.group.tip = block
  }

  /**
   * Adds a block while nobody else mines.
   * @returns when it was found
   */
  findAlone(fromMs: number, random: Random): number {
    const atMs = nextFindMs(this.#fork.rules, [this.group], fromMs, random.exponential(1))
    this.find(atMs, random)
    return atMs
  }
}
