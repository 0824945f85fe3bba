import type { Recording } from '@quorate/lab-recorder'
import type { Choice, Micros, NodeId, Opinion, Sample } from '@quorate/protocol-api'
import { indexAt } from '../../ui/recording-at.ts'
import { isCorrectAt } from '../playback.ts'

/** A node's latest item with this key. The search goes backwards, since there are many nodes and many changes. */
function latestOf(recording: Recording, node: NodeId, key: 'opinion' | 'sample', micros: Micros) {
  const changes = recording.family.picture?.changes[node] ?? []
  for (let i = indexAt(changes, micros); i >= 0; i--) {
    if (changes[i]?.key === key) return changes[i]?.item
  }
  return undefined
}

export function opinionAt(recording: Recording, node: NodeId, micros: Micros): Opinion | undefined {
  return latestOf(recording, node, 'opinion', micros) as Opinion | undefined
}

export function sampleAt(recording: Recording, node: NodeId, micros: Micros): Sample | undefined {
  return latestOf(recording, node, 'sample', micros) as Sample | undefined
}

/** How many are for one choice. */
export interface Count {
  readonly choice: Choice
  readonly count: number
}

/** Sums the counts of equal choices, in a stable order. */
export function countsOf(
  counted: readonly { choice: Choice | undefined; count: number }[],
): Count[] {
  const sums = new Map<string, Count>()
  for (const { choice, count } of counted) {
    if (choice)
      sums.set(choice.name, { choice, count: count + (sums.get(choice.name)?.count ?? 0) })
  }
  return [...sums.values()].sort((left, right) => (left.choice.name < right.choice.name ? -1 : 1))
}

/** The preferences of the correct nodes at a time. */
export function splitAt(recording: Recording, micros: Micros): Count[] {
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const correct = nodes.filter((node) => isCorrectAt(recording, node, micros))
  return countsOf(
    correct.map((node) => ({ choice: opinionAt(recording, node, micros)?.choice, count: 1 })),
  )
}

/** The times of the first and the last change in the recording. */
export function spanOf({ family }: Recording): { fromMicros: Micros; toMicros: Micros } {
  let [fromMicros, toMicros] = [Number.POSITIVE_INFINITY, 0]
  for (const changes of family.picture?.changes ?? []) {
    fromMicros = Math.min(fromMicros, changes[0]?.atMicros ?? fromMicros)
    toMicros = Math.max(toMicros, changes.at(-1)?.atMicros ?? 0)
  }
  return { fromMicros: Math.min(fromMicros, toMicros), toMicros }
}
