import { exp, ln } from '@quorate/primitives/exact-math'
import { utf8Bytes } from '@quorate/primitives/utf8'
import { blockText } from '@quorate/properties/chain/block-text'
import { StakeChainQuality } from '@quorate/properties/chain/stake-chain-quality'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  expiringKeysOf,
  type Invariant,
  lotteryOf,
  type Moment,
  type NodeId,
  type Output,
  stakeShare,
  stakesOf,
  type Violation,
} from '@quorate/protocol-api'
import { idOf, type ValidBlock } from '../praos.messages.ts'
import { slotMicrosOf } from '../praos.parameters.ts'
import type { Praos } from '../praos.ts'

export function praosCheckers(context: CheckerContext): Checker<Praos>[] {
  const stakes = stakesOf(context)
  return [
    new BlocksAreValid(),
    new LongerChainsOnly(),
    new StakeChainQuality(context.byzantine, stakeShare(stakes, context.byzantine)),
  ]
}

const validity = 'blocks are valid'

export const praosInvariants: readonly Invariant<Praos>[] = [
  {
    property: validity,
    broken(nodes) {
      for (const [id, node] of nodes) {
        const message = firstFlawOf(id, node, node.slot, new Set())
        if (message !== undefined) return { nodes: [id], message }
      }
      return undefined
    },
  },
]

/** Every block on a correct node's chain was made by a leader of its slot. */
class BlocksAreValid implements Checker<Praos> {
  readonly property = validity
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly checked = new Set<string>()

  stepped(id: NodeId, node: Praos, { event }: Moment): void {
    const currentSlot = node.host.now() / slotMicrosOf(node.parameters)
    const message = firstFlawOf(id, node, currentSlot, this.checked)
    if (message === undefined) return
    this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
  }
}

/** @param checked the blocks that need no check, to which this adds */
function firstFlawOf(
  id: NodeId,
  node: Praos,
  currentSlot: number,
  checked: Set<string>,
): string | undefined {
  for (let valid = node.head; valid.block.height > 0 && !checked.has(valid.block.id); ) {
    const { block } = valid
    checked.add(block.id)
    const parent = node.validBlockOf(block.parent) as ValidBlock
    const flaw =
      block.slot > currentSlot
        ? 'which has not begun'
        : (flawOfBlock(node, parent, valid) ?? flawOfNonces(node, parent, valid))
    if (flaw !== undefined) {
      return `node ${id} adopted block ${blockText(block.id)} of slot ${block.slot}, ${flaw}`
    }
    valid = parent
  }
  return undefined
}

function flawOfBlock(
  { host, parameters }: Praos,
  parent: ValidBlock,
  { block, nonce }: ValidBlock,
) {
  const { id, slot, issuer, proof, signature } = block
  const { keyPeriodSlots, activeSlotCoefficient } = parameters
  if (block.height !== parent.block.height + 1) return 'whose height is wrong'
  if (slot <= parent.block.slot) return `whose parent is of slot ${parent.block.slot}`
  const expiryMicros = (slot - (slot % keyPeriodSlots) + keyPeriodSlots) * slotMicrosOf(parameters)
  const isSigned = expiringKeysOf(host).verify(issuer, expiryMicros, utf8Bytes(id), signature)
  if (!isSigned || id !== idOf(block)) return `which node ${issuer} did not sign`
  const losingChance = exp(stakeShare(stakesOf(host), [issuer]) * ln(1 - activeSlotCoefficient))
  const value = lotteryOf(host).verify(issuer, nonce, slot, proof) ?? 1
  return value > 1 - losingChance + 1e-12 ? `which node ${issuer} does not lead` : undefined
}

/** An epoch has one nonce, and exactly the blocks in its first three fifths affect the next. */
function flawOfNonces(
  { parameters: { epochSlots } }: Praos,
  parent: ValidBlock,
  valid: ValidBlock,
) {
  const offset = valid.block.slot % epochSlots
  const isSameEpoch = parent.block.slot >= valid.block.slot - offset
  if (equalBytes(valid.nonce, parent.nonce) !== isSameEpoch) return 'under the wrong nonce'
  const before = isSameEpoch ? parent.candidateNonce : valid.nonce
  const isLate = 5 * offset >= 3 * epochSlots
  if (equalBytes(valid.candidateNonce, before) === isLate) return undefined
  return isLate ? 'which changed the next nonce too late' : 'which did not change the next nonce'
}

/** A node leaves its chain only for a longer one. */
class LongerChainsOnly implements Checker<Praos> {
  readonly property = 'longest chain'
  readonly kind = 'safety'
  violation: Violation | undefined

  output(id: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'adopted' || output.connected.length > output.disconnected) return
    const message = `node ${id} switched to block ${blockText(output.tip)} of height ${output.height}, whose chain is no longer than its own`
    this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
  }
}
