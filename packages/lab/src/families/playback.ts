import type { ReadonlySignal } from '@preact/signals'
import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { indexAt } from '../ui/recording-at.ts'

/** A read-only view of a recording and its cursor. */
export interface Playback {
  readonly recording: ReadonlySignal<Recording>
  readonly cursorMicros: ReadonlySignal<Micros>
}

/** The props of every family view. */
export interface FamilyProps {
  readonly playback: Playback
}

/** The latest item at or before a time. The list must be chronological. */
export function latestAt<Item extends { readonly atMicros: Micros }>(
  list: readonly Item[],
  micros: Micros,
): Item | undefined {
  return list[indexAt(list, micros)]
}

export function isByzantineAt({ nodeStates }: Recording, node: NodeId, micros: Micros): boolean {
  return latestAt(nodeStates[node] ?? [], micros)?.byzantineStrategy !== undefined
}

export function isDownAt({ nodeStates }: Recording, node: NodeId, micros: Micros): boolean {
  return latestAt(nodeStates[node] ?? [], micros)?.condition === 'down'
}

/** Whether the node is up, and follows the protocol. */
export function isCorrectAt(recording: Recording, node: NodeId, micros: Micros): boolean {
  return !isByzantineAt(recording, node, micros) && !isDownAt(recording, node, micros)
}
