import type {
  Checker,
  CheckerContext,
  Moment,
  NodeId,
  Output,
  Violation,
} from '@quorate/protocol-api'
import { Holders } from './holders.ts'

/** An acceptor's accepted values: for slot `slot + i`, a value in ballot `ballots[i]`. */
export interface Acceptances {
  readonly slot: number
  readonly ballots: readonly number[]
}

/**
 * A decided value must have been chosen: a majority accepted a value in the same ballot, and had it on disk
 * (Lamport 2001, §2.2, §2.5). The checker counts the disks itself, whatever the nodes consider a majority.
 */
export class ChosenOnDisk implements Checker {
  readonly property = 'quorum on disk'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly holders = new Holders()
  private readonly context: Pick<CheckerContext, 'nodes' | 'byzantine'>
  private readonly acceptancesIn: (record: unknown) => Acceptances | undefined

  /** @param acceptancesIn returns the acceptances in a record of the protocol, if any */
  constructor(
    context: Pick<CheckerContext, 'nodes' | 'byzantine'>,
    acceptancesIn: (record: unknown) => Acceptances | undefined,
  ) {
    this.context = context
    this.acceptancesIn = acceptancesIn
  }

  written(id: NodeId, record: unknown): void {
    const acceptances = this.acceptancesIn(record)
    if (acceptances === undefined) return
    const { slot, ballots } = acceptances
    for (let i = 0; i < ballots.length; i += 1) {
      this.holders.note(slot + i, ballots[i] as number, id)
    }
  }

  output(id: NodeId, output: Output, moment: Moment): void {
    // A single-decree protocol has one slot.
    const slot = output.kind === 'decided' ? 1 : output.kind === 'committed' ? output.index : 0
    if (slot <= this.holders.forgottenThrough) return
    this.check(id, slot, moment)
    this.holders.forgetThrough(slot)
  }

  private check(id: NodeId, slot: number, moment: Moment): void {
    const { nodes, byzantine } = this.context
    let most: readonly NodeId[] = []
    for (const ballot of this.holders.versionsOf(slot)) {
      // Byzantine nodes count, because their disks could hold anything.
      const have = nodes.filter(
        (node) => this.holders.has(slot, ballot, node) || byzantine.has(node),
      )
      if (2 * have.length > nodes.length) return
      if (have.length > most.length) most = have
    }
    const who = most.length === 0 ? 'none' : `only ${most.join(', ')}`
    const what = slot === 1 ? 'a value' : `a value for slot ${slot}`
    this.violation ??= {
      property: this.property,
      message: `node ${id} treats ${what} as chosen, but of ${nodes.length} nodes ${who} had one on disk in the same ballot`,
      nodes: [id],
      events: [moment.event],
    }
  }
}
