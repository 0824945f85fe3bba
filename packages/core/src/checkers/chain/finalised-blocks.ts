import type { Checker, Micros, Moment, NodeId, Output, Violation } from '../../model/index.ts'
import { type Examined, examined } from '../../model/verdict.ts'
import { compared } from '../compared.ts'
import { Waits } from '../waits.ts'
import { blockText } from './block-text.ts'
import { follow, isChainOutput, type ReportedChain } from './reported-chain.ts'

interface Chain extends ReportedChain {
  /** The events in which the node last finalised a block, and last disconnected one. */
  finalisedIn: number
  reorganisedIn: number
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
      this.#chains.push({ ids: [''], finalisedHeight: 0, finalisedIn: 0, reorganisedIn: -1 })
    return this.#chains[node] as Chain
  }

  output(node: NodeId, output: Output, { event, timeMicros }: Moment): void {
    if (!isChainOutput(output)) return
    const chain = this.of(node)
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
    if (output.disconnected > 0) chain.reorganisedIn = event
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
    this.of(node).finalisedHeight = 0
  }
}

/** No two correct nodes ever finalise different blocks at one height, and no node does so across a crash. */
export class FinalisedBlocksAgree implements Checker {
  readonly property = 'finalised blocks agree'
  readonly kind = 'safety'
  violation: Violation | undefined
  readonly #chains: Chains
  /** By height: the first block that was finalised. */
  readonly #first = [{ id: '', node: 0, event: 0 }]

  constructor(chains: Chains) {
    this.#chains = chains
  }

  get examined(): Examined {
    return compared(this.#chains.finalisedHeights, 'finalised block')
  }

  output(node: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'finalised') return
    const { ids } = this.#chains.of(node)
    // A block identifies its ancestors, so chains that agree at one height also agree below it.
    const common = Math.min(output.height, this.#first.length - 1)
    const first = this.#first[common]
    const own = ids[common]
    if (first?.id && own !== undefined && own !== first.id) {
      const message = `at height ${common} node ${node} finalised block ${blockText(own)}, but node ${first.node} finalised ${blockText(first.id)}`
      this.violation ??= {
        property: this.property,
        message,
        nodes: [first.node, node],
        events: [first.event, event],
      }
    }
    for (const id of ids.slice(common + 1, output.height + 1)) this.#first.push({ id, node, event })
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
