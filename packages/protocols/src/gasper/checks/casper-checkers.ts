/** The properties that are judged from the signed blocks and votes, above all those of Casper FFG. */

import { percentText } from '@quorate/primitives/quantity'
import { blockText } from '@quorate/properties/chain/block-text'
import type { Checker, CheckerContext, Moment, NodeId, Violation } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { maxEffectiveBalance } from '../beacon-state.ts'
import { type Attestation, Block, type Checkpoint, type GasperRecord } from '../gasper.messages.ts'
import type { Gasper } from '../gasper.ts'
import { offenceText, type VoteLedger } from './vote-ledger.ts'

abstract class LedgerChecker implements Checker<Gasper> {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  protected readonly context: CheckerContext
  protected readonly ledger: VoteLedger

  constructor(context: CheckerContext, ledger: VoteLedger) {
    this.context = context
    this.ledger = ledger
  }

  protected report(message: string, nodes: NodeId[], events: number[]): void {
    this.violation ??= { property: this.property, message, nodes, events }
  }
}

/** A block that names a correct proposer is one that this proposer made. */
export class BlocksAreAuthentic extends LedgerChecker {
  readonly property = 'blocks are authentic'
  private readonly accepted: Block[] = []

  recorded(_id: NodeId, record: GasperRecord): void {
    if (record.kind === 'block') this.accepted.push(record.block)
  }

  stepped(id: NodeId, node: Gasper, { event }: Moment): void {
    for (let block = this.accepted.pop(); block; block = this.accepted.pop()) {
      const proposer = node.ownerOf(block.proposer)
      const original = this.ledger.blocks.get(block.id)
      // A proposer accepts its own block before any other node does.
      const isAuthentic = original
        ? Block.equal(original, block)
        : proposer === id || this.context.byzantine.has(proposer)
      if (isAuthentic) continue
      this.report(
        `node ${id} accepted block ${blockText(block.id)}, which node ${proposer} did not make`,
        [id],
        [event],
      )
    }
  }
}

/**
 * No correct validator publishes two blocks for a slot, a double vote or a surround vote, even across a crash.
 * This checker also fills the ledger, so it must come before those that count votes.
 */
export class NoCorrectValidatorIsSlashable extends LedgerChecker {
  readonly property = 'no correct validator is slashable'
  /** By slot: the first block that a node received. */
  private readonly proposals: Block[] = []
  private readonly received: Block[] = []
  /** By node: the latest attestation in its queue. */
  private readonly lastVotes: Attestation[] = []
  private offencesSeen = 0

  recorded(_id: NodeId, record: GasperRecord): void {
    if (record.kind === 'block') this.received.push(record.block)
  }

  stepped(id: NodeId, node: Gasper, { event }: Moment): void {
    const { ledger } = this
    // What a node has signed itself may still be lost in a crash, before anybody has seen it.
    const vote = node.queuedAttestations.at(-1)
    if (vote && vote !== this.lastVotes[id]) {
      this.lastVotes[id] = vote
      if (node.ownerOf(vote.validators[0] as number) !== id) ledger.addVote(vote)
    }
    for (let block = this.received.pop(); block; block = this.received.pop()) {
      const proposer = node.ownerOf(block.proposer)
      if (!ledger.blocks.has(block.id)) ledger.addBlock(block)
      if (proposer === id || this.context.byzantine.has(proposer)) continue
      const first = this.proposals[block.slot] ?? block
      this.proposals[block.slot] = first
      if (first.id === block.id || first.proposer !== block.proposer) continue
      this.report(
        `validator ${block.proposer} of node ${proposer} signed two blocks for slot ${block.slot}`,
        [proposer],
        [event],
      )
    }
    if (ledger.offences.size === this.offencesSeen) return
    this.offencesSeen = ledger.offences.size
    for (const [index, offence] of ledger.offences) {
      const owner = node.ownerOf(index)
      if (this.context.byzantine.has(owner)) continue
      this.report(
        `validator ${index} of node ${owner} signed ${offenceText(offence)}`,
        [owner],
        [event],
      )
    }
  }
}

/**
 * Finalised checkpoints never conflict. If they do, the message names the slashable validators: while stakes
 * are fixed, accountable safety says that those hold a third of the stake.
 */
export class FinalisedCheckpointsAgree extends LedgerChecker {
  readonly property = 'finalised checkpoints agree'
  examined = examined(0, 'checkpoint')
  /** By epoch: the checkpoint on the chain that was finalised first. */
  private readonly first: {
    readonly root: string
    readonly node: NodeId
    readonly event: number
  }[] = []
  private readonly checked: Checkpoint[] = []

  stepped(id: NodeId, node: Gasper, { event }: Moment): void {
    const { finalized } = node
    if (this.checked[id] === finalized || finalized.epoch === 0) return
    this.checked[id] = finalized
    let root = finalized.root
    for (let epoch = finalized.epoch; epoch > 0; epoch -= 1) {
      root = this.ancestorAt(root, epoch * node.parameters.slotsPerEpoch)
      const first = this.first[epoch]
      if (first === undefined) {
        this.first[epoch] = { root, node: id, event }
        continue
      }
      this.examined = examined(this.examined.count + 1, 'checkpoint')
      if (first.root === root) return
      const conflict = `node ${id} finalised checkpoint ${blockText(root)} of epoch ${epoch}, but node ${first.node} finalised ${blockText(first.root)}`
      return this.report(
        `${conflict}; ${this.slashableText(node)}`,
        [first.node, id],
        [first.event, event],
      )
    }
  }

  private ancestorAt(root: string, slot: number): string {
    const { blocks } = this.ledger
    let id = root
    for (let block = blocks.get(id); block && block.slot > slot; block = blocks.get(id))
      id = block.parent
    return id
  }

  private slashableText(node: Gasper): string {
    const { offences } = this.ledger
    if (offences.size === 0) {
      return `no validator is slashable${hasFixedStakes(node) ? '' : ', because the inactivity leak has changed the stakes'}`
    }
    const groups = new Map<string, number[]>()
    for (const [index, offence] of [...offences].sort(([left], [right]) => left - right)) {
      const key = `of node ${node.ownerOf(index)} for ${offence.kind}s`
      groups.set(key, [...(groups.get(key) ?? []), index])
    }
    const share = percentText(offences.size / node.parameters.validators, { maxDecimals: 1 })
    const culprits = [...groups].map(
      ([offence, indices]) => `${validatorsText(indices)} ${offence}`,
    )
    return `${share} of the stake is slashable: ${culprits.join('; ')}`
  }
}

/** `validators 3, 8–15`, from ascending numbers. */
function validatorsText(indices: readonly number[]): string {
  const starts = indices.filter((index, at) => indices[at - 1] !== index - 1)
  const ends = indices.filter((index, at) => indices[at + 1] !== index + 1)
  const ranges = starts.map((start, at) =>
    start === ends[at] ? `${start}` : `${start}–${ends[at]}`,
  )
  return `${indices.length === 1 ? 'validator' : 'validators'} ${ranges.join(', ')}`
}

/** Every validator has its full weight at the justified checkpoint, and cannot lose it within an epoch. */
function hasFixedStakes({ justifiedState, parameters }: Gasper): boolean {
  return justifiedState.validators.every(({ balance, inactivityScore, exitEpoch }) => {
    const nextPenalty = (inactivityScore / 4 + 1) / parameters.inactivityPenaltyQuotient
    return exitEpoch === undefined && balance / maxEffectiveBalance - nextPenalty >= 127 / 128
  })
}

/**
 * While stakes are fixed, two thirds of the validators have voted for a justified checkpoint. Two thirds have
 * also used a finalised one as their source, one or two epochs later.
 */
export class SupermajorityLinks extends LedgerChecker {
  readonly property = 'supermajority links'
  private justified = 0
  private finalized = 0

  stepped(id: NodeId, node: Gasper, { event }: Moment): void {
    const { justified, finalized, parameters } = node
    if (justified.epoch <= this.justified && finalized.epoch <= this.finalized) return
    const check = (what: string, { epoch, root }: Checkpoint, voters: number) => {
      if (3 * voters >= 2 * parameters.validators || !hasFixedStakes(node)) return
      const message = `node ${id} ${what} checkpoint ${blockText(root)} of epoch ${epoch} with the votes of ${voters} of ${parameters.validators} validators`
      this.report(message, [id], [event])
    }
    if (justified.epoch > this.justified) {
      this.justified = justified.epoch
      check('justified', justified, this.ledger.countVoters(justified.epoch, 'target', justified))
    }
    if (finalized.epoch > this.finalized) {
      this.finalized = finalized.epoch
      const [next, second] = [1, 2].map((later) =>
        this.ledger.countVoters(finalized.epoch + later, 'source', finalized),
      )
      check('finalised', finalized, Math.max(next as number, second as number))
    }
  }
}
