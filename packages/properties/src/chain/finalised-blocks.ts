import type { Checker, Micros, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { compared } from '../compared.ts'
import { Waits } from '../waits.ts'
import {
  addFinalBlocks,
  type FinalBlock,
  follow,
  followCrash,
  isChainOutput,
  newChain,
  type ReportedChain,
} from './reported-chain.ts'

interface Chain extends ReportedChain {
  /** The event in which the node last finalised a block. */
  finalisedIn: number
  /** The node's finalised height before its latest output. */
  finalisedBefore: number
}

/** Follows the chains of a run's correct nodes. It must see each output before the checkers that read it. */
export class Chains implements Checker {
  readonly property = 'chains'
  readonly kind = 'safety'
  readonly violation = undefined
  /** When a node first adopted each block. */
  readonly adoptedMicros = new Map<string, Micros>()
  /** The waits for a new greatest height. */
  readonly growth = new Waits(1)
  /** By node: the greatest height that it has finalised. */
  readonly finalisedHeights: number[] = []
  height = 0
  /** The first output after which a head did not extend its finalised block. */
  flaw: Omit<Violation, 'property'> | undefined
  readonly #chains: Chain[] = []
  /** Nearly every node adopts this one, so it is not looked up. */
  #newest = ''

  constructor() {
    this.growth.begin(0, 0)
  }

  of(node: NodeId): Chain {
    while (this.#chains.length <= node)
      this.#chains.push({ ...newChain(), finalisedIn: 0, finalisedBefore: 0 })
    return this.#chains[node] as Chain
  }

  output(node: NodeId, output: Output, { event, timeMicros }: Moment): void {
    if (!isChainOutput(output)) return
    const chain = this.of(node)
    chain.finalisedBefore = chain.finalisedHeight
    const flaw = follow(chain, output)
    if (flaw !== undefined) {
      const events = output.kind === 'adopted' ? [chain.finalisedIn, event] : [event]
      this.flaw ??= { message: `node ${node} ${flaw}`, nodes: [node], events }
    }
    if (output.kind === 'finalised') {
      chain.finalisedIn = event
      this.finalisedHeights[node] = Math.max(output.height, this.finalisedHeights[node] ?? 0)
      return
    }
    for (const id of output.connected) {
      if (id !== this.#newest && !this.adoptedMicros.has(id)) this.adoptedMicros.set(id, timeMicros)
      this.#newest = id
    }
    if (output.height <= this.height) return
    this.height = output.height
    this.growth.end(0, timeMicros)
    this.growth.begin(0, timeMicros)
  }

  crashed(node: NodeId): void {
    followCrash(this.of(node))
  }
}

/** No two correct nodes ever finalise different blocks at one height, and no node does so across a crash. */
export class FinalisedBlocksAgree implements Checker {
  readonly property = 'finalised blocks agree'
  readonly kind = 'safety'
  violation: Violation | undefined
  readonly #chains: Chains
  readonly #first: (FinalBlock & { readonly node: NodeId; readonly event: number })[] = []

  constructor(chains: Chains) {
    this.#chains = chains
  }

  get examined(): Examined {
    return compared(this.#chains.finalisedHeights, 'finalised block')
  }

  output(node: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'finalised') return
    const chain = this.#chains.of(node)
    const conflict = addFinalBlocks(this.#first, chain, chain.finalisedBefore, (key) => ({
      key,
      node,
      event,
    }))
    if (!conflict) return
    const { earlier, flaw } = conflict
    this.violation ??= {
      property: this.property,
      message: `node ${node} ${flaw} by node ${earlier.node}`,
      nodes: [earlier.node, node],
      events: [earlier.event, event],
    }
  }
}

/** A node finalises only blocks of its active chain, in rising order, and never disconnects one of them. */
export class HeadExtendsFinalised implements Checker {
  readonly property = 'the head extends the finalised block'
  readonly kind = 'safety'
  readonly #chains: Chains

  constructor(chains: Chains) {
    this.#chains = chains
  }

  get violation(): Violation | undefined {
    return this.#chains.flaw && { property: this.property, ...this.#chains.flaw }
  }

  get examined(): Examined {
    const height = this.#chains.finalisedHeights.reduce((max, one) => Math.max(max, one), 0)
    return examined(height, 'finalised block')
  }
}
