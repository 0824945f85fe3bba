import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { Content } from '@quorate/reports/diagram/html'
import type { RegtestNode } from '../node/regtest-node.ts'

/** A node, and what the shared pages show differently on regtest and on a private network. */
export interface ChainView {
  readonly node: RegtestNode
  readonly unit: string
  /** Formats an amount, which may be negative, without its unit. */
  amountText(satoshis: number): string
  /** How far the probabilities of a double spend apply to this chain. */
  readonly riskCaveat: string
  /** Names a block's miner, without links. */
  minerLabel?(entry: BlockEntry): Content
  /** Links to the addresses that have this name, or that end with this text. */
  addressLinks?(text: string): Content[]
}
