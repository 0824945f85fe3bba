import type { MessageSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import type { SlotsBlock, SlotsItem } from '@quorate/protocol-api/contract/pictures/slots'
import { isActive, maxEffectiveBalance, totalActiveBalance } from '../beacon-state.ts'
import type { Checkpoint, GasperMessage, Root } from '../gasper.messages.ts'
import type { Gasper } from '../gasper.ts'
import { checkpointsOf } from './checkpoints.ts'
import { gasperCaption } from './gasper.caption.ts'

/** The picture has the blocks of three epochs, and of at least this many slots. */
const minPictureSlots = 32

export const gasperPresentation: Presentation<Gasper> = {
  summary,
  message: (message) => messageSummary(message as GasperMessage),
  blockName,
  picture: { kind: 'slots', items },
  caption: gasperCaption,
}

function blockName(id: Root): string {
  return id.slice(-4)
}

function summary(node: Gasper): NodeSummary {
  const { slot, epoch } = node
  const shown = {
    period: { name: 'epoch', number: epoch, hue: epoch + 1 },
    value: blockName(node.head),
    timer: 'slot',
  }
  const proposer = slot === 0 ? undefined : node.proposingNodeAt(slot)
  if (proposer === node.host.self)
    return { status: 'leader', role: `proposes in slot ${slot}`, ...shown }
  const role = node.nextAttestationSlot > slot ? 'has attested' : 'follows the head'
  return {
    status: 'follower',
    role,
    ...shown,
    ...(proposer !== undefined && { follows: proposer }),
  }
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

function messageSummary(message: GasperMessage): MessageSummary {
  switch (message.kind) {
    case 'block': {
      const { id, slot, attestations } = message.block
      const text = `proposes block ${blockName(id)} for slot ${slot}, with ${counted(attestations.length, 'attestation')}`
      return { kind: 'data', text }
    }
    case 'attestation': {
      const { validators, head, source, target } = message.attestation
      const text = `attests with ${counted(validators.length, 'validator')} to head ${blockName(head)}, and from epoch ${source.epoch} to ${target.epoch}`
      return { kind: 'vote', period: target.epoch + 1, text }
    }
    case 'getBlocks':
      return {
        kind: 'request',
        text: `asks for ${counted(message.count, 'block')}, back from ${blockName(message.root)}`,
      }
    case 'blocks':
      return { kind: 'response', text: `sends ${counted(message.blocks.length, 'block')}` }
    case 'transaction':
      return { kind: 'data', text: 'relays a transaction' }
  }
}

function items(node: Gasper): SlotsItem[] {
  const placed = ({ root }: Checkpoint) => ({ id: root, slot: node.blockOf(root)?.slot ?? 0 })
  return [
    {
      key: 'position',
      kind: 'position',
      slot: node.slot,
      slotsPerEpoch: node.parameters.slotsPerEpoch,
      head: node.head,
      finalised: placed(node.finalized),
      justified: placed(node.justified),
      stakeLeft: stakeLeft(node),
      checkpoints: checkpointsOf(node),
    },
    ...recentBlocks(node),
  ]
}

function stakeLeft({ host, duties: { firstValidators }, headState, epoch }: Gasper): number[] {
  return host.nodes.map((id) => {
    const own = headState.validators.slice(firstValidators[id], firstValidators[id + 1])
    const left = own.reduce(
      (sum, one) => sum + (isActive(one, epoch) ? one.effectiveBalance : 0),
      0,
    )
    return own.length === 0
      ? 1
      : Math.round((100 * left) / (own.length * maxEffectiveBalance)) / 100
  })
}

function recentBlocks(node: Gasper): SlotsBlock[] {
  const total = totalActiveBalance(node.justifiedState.validators, node.justified.epoch)
  const share = (gwei: number) => Math.round((1_000 * gwei) / total) / 1_000
  const weights = node.getVotes()
  const boosted = new Set([node.proposerBoostRoot])
  const boost = share(node.getProposerScore())
  const oldest = node.slot - Math.max(minPictureSlots, 3 * node.parameters.slotsPerEpoch)
  const blocks: SlotsBlock[] = []
  // Children come before their parents, which inherit their weights.
  for (let slot = node.slot; slot >= Math.max(0, oldest); slot -= 1) {
    const roots =
      slot === 0
        ? node.activeChain.slice(0, 1)
        : node.blocksBySlot.get(slot)?.map(({ block }) => block.id)
    for (const key of roots ?? []) {
      const block = node.blocks.get(key)?.block
      if (block === undefined) continue
      const weight = weights.get(key) ?? 0
      weights.set(block.parent, (weights.get(block.parent) ?? 0) + weight)
      if (boosted.has(key)) boosted.add(block.parent)
      blocks.push({
        key,
        kind: 'block',
        parent: slot === 0 ? undefined : block.parent,
        slot,
        height: block.height,
        proposer: slot === 0 ? undefined : node.ownerOf(block.proposer),
        weight: share(weight),
        ...(boosted.has(key) && { boost }),
      })
    }
  }
  return blocks.reverse()
}
