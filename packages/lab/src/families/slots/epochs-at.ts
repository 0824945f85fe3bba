import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId, SlotsPosition } from '@quorate/protocol-api'
import { chainOf, knownBlocks } from './slots-at.ts'

type Checkpoint = NonNullable<SlotsPosition['checkpoints']>[number]

export type EpochAt = Checkpoint & {
  readonly isFinal: boolean
}

/**
 * One node's checkpoints, oldest first. The finalised and the justified one are always among them, however
 * old they are. Empty if the protocol has no checkpoints.
 */
export function epochsAt(
  recording: Recording,
  micros: Micros,
  viewer: NodeId,
  columns: number,
): EpochAt[] {
  const positions = (recording.family.picture?.changes[viewer] ?? []).flatMap(
    ({ atMicros, item }) => (atMicros <= micros && item && 'finalised' in item ? [item] : []),
  )
  const current = positions.at(-1)?.checkpoints ?? []
  const [finalised] = current
  if (!finalised) return []
  const chain = chainOf(positions.at(-1)?.head, knownBlocks(recording, micros, viewer))
  const all = [...earlierThan(finalised.epoch, positions, chain), ...current]
  const justified = current.findLast(({ isJustified }) => isJustified)
  const pinned = new Set([finalised, justified ?? finalised])
  for (const one of all.toReversed()) if (pinned.size < columns) pinned.add(one)
  return all
    .filter((one) => pinned.has(one))
    .map((one) => ({ ...one, isFinal: one.epoch <= finalised.epoch }))
}

/**
 * A node discards what precedes its finalised checkpoint, so those epochs come from its earlier positions.
 * They end where the node was on a branch that it has since left.
 */
function earlierThan(
  epoch: number,
  positions: readonly SlotsPosition[],
  chain: ReadonlySet<string>,
) {
  const known = new Map(
    positions.flatMap(({ checkpoints = [] }) => checkpoints.map((one) => [one.epoch, one])),
  )
  const earlier: Checkpoint[] = []
  for (let one = known.get(epoch - 1); one && chain.has(one.id); one = known.get(one.epoch - 1))
    earlier.unshift(one)
  return earlier
}
