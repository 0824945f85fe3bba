import type { SlotsPosition } from '@quorate/protocol-api/contract/pictures/slots'
import {
  type BeaconState,
  epochAt,
  participatingBalance,
  processSlots,
  totalActiveBalance,
} from '../beacon-state.ts'
import type { Gasper } from '../gasper.ts'

type Checkpoints = NonNullable<SlotsPosition['checkpoints']>

const maxRecentEpochs = 10

/** The finalised checkpoint and the latest ones, with the votes for each that the head's chain contains. */
export function checkpointsOf(node: Gasper): Checkpoints {
  const { host, head, epoch, finalized, justified } = node
  // The picture is asked for after every step, but the checkpoints change about once per slot.
  const key = `checkpoints ${head} ${epoch} ${justified.epoch} ${finalized.epoch}`
  const cached = host.arena.get(key) as Checkpoints | undefined
  if (cached) return cached
  const epochs = new Set([finalized.epoch, justified.epoch])
  for (let recent = epoch; recent > Math.max(finalized.epoch, epoch - maxRecentEpochs); recent--)
    epochs.add(recent)
  const checkpoints = [...epochs].sort((a, b) => a - b).map((one) => checkpointAt(node, one))
  host.arena.set(key, checkpoints)
  return checkpoints
}

function checkpointAt(node: Gasper, epoch: number): Checkpoints[number] {
  // Votes for a checkpoint can be included until the end of the next epoch.
  const state = stateIn(node, Math.min(epoch + 1, node.epoch))
  const isCurrent = epochAt(state.slot, node.parameters) === epoch
  const participation = isCurrent ? state.currentParticipation : state.previousParticipation
  const share =
    participatingBalance(state, participation, epoch) / totalActiveBalance(state.validators, epoch)
  // An epoch's bit is settled two epochs later. Until then it is the lowest bit, or absent.
  const later = Math.min(epoch + 2, node.epoch)
  const hasBit =
    later > epoch && (stateIn(node, later).justificationBits >> (later - epoch - 1)) & 1
  return {
    epoch,
    id: node.getAncestor(node.head, node.startSlotOf(epoch)),
    isJustified:
      Boolean(hasBit) || epoch === node.finalized.epoch || epoch === node.justified.epoch,
    sourceEpoch: (isCurrent ? state.currentJustified : state.previousJustified).epoch,
    // Without any vote the specification counts one ether, which must not show.
    votes: participation.some((flags) => flags !== 0) ? Math.round(1_000 * share) / 1_000 : 0,
  }
}

/** The latest state of the head's chain in an epoch. */
function stateIn(node: Gasper, epoch: number): BeaconState {
  const last = node.getAncestor(node.head, node.startSlotOf(epoch + 1) - 1)
  return processSlots(node.entryOf(last).state, node.startSlotOf(epoch), node.parameters)
}
