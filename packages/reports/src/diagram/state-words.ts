import type { View } from '@quorate/protocol-api/contract/schema/type'
import { type LaneState, laneList, type MessageDiagram } from './message-diagram.ts'
import { elementsWords, truncated, valueWords } from './value-words.ts'
import { isSameView } from './view-changes.ts'

/** With more different states than this, those of the nodes in the violation come first. */
const maxStates = 7
/** A shorter value is repeated rather than referred to. */
const minRepeatedLength = 30
const maxNodesLength = 60

/**
 * A paragraph for the final state of each node. Nodes in the same state share one, and fields that are
 * equal on all nodes come first.
 * @param maxLength of the value of one field
 */
export function stateWords(diagram: MessageDiagram, maxLength: number): string[] {
  const { finalStates = [], lanes } = diagram
  const isShared = ([name, value]: [string, View]) =>
    finalStates.length > 1 && finalStates.every(({ fields }) => isSameView(fields[name], value))
  const nameOf = (states: readonly LaneState[]) =>
    truncated(laneList(states.map(({ lane }) => lanes[lane])), maxNodesLength)
  const groups = groupsOf(diagram)
  const firsts = groups.slice(0, maxStates).map(([state]) => state as LaneState)
  const fieldText = ([name, value]: [string, View], earlier: readonly LaneState[] = []) => {
    const words = valueWords(value, maxLength)
    const same = earlier.find(({ fields }) => isSameView(fields[name], value))
    const text = same && words.length >= minRepeatedLength ? `as on ${nameOf([same])}` : words
    return `${name}\u00a0${text}`
  }
  const shared = Object.entries(finalStates[0]?.fields ?? {}).filter(isShared)
  const own = firsts.map(({ down, fields, unsynced, timers }, i) => {
    const texts = Object.entries(fields)
      .filter((field) => !isShared(field))
      .map((field) => fieldText(field, firsts.slice(0, i)))
    return [
      down
        ? `down${texts.length === 0 ? '' : `, and before the crash ${texts.join(', ')}`}`
        : texts.join(', '),
      unsynced.length === 0 ? '' : `not yet on disk: ${elementsWords(unsynced, maxLength)}`,
      down || !timers
        ? ''
        : timers.length === 0
          ? 'no timer is set'
          : `timers: ${timers.join(', ')}`,
    ]
  })
  const rest = groups.slice(maxStates).flat()
  return [
    [nameOf(finalStates), shared.map((field) => fieldText(field)).join(', ')],
    ...own.map((parts, i) => [nameOf(groups[i] ?? []), parts.filter(Boolean).join('; ')]),
    [nameOf(rest), rest.length === 0 ? '' : 'left out'],
  ].flatMap(([name, text]) => (text === '' ? [] : [`${name}: ${text}`]))
}

/** Groups the nodes that are in the same state. */
function groupsOf({ finalStates = [], moments }: MessageDiagram): LaneState[][] {
  const groups = new Map<string, LaneState[]>()
  for (const state of finalStates) {
    const key = JSON.stringify([state.down, state.fields, state.unsynced, state.timers])
    groups.set(key, [...(groups.get(key) ?? []), state])
  }
  const blamed = moments.at(-1)?.marks.filter(({ kind }) => kind === 'violation') ?? []
  const blame = (group: readonly LaneState[]) =>
    Number(
      groups.size > maxStates &&
        group.some(({ lane }) => blamed.some((mark) => mark.lane === lane)),
    )
  return [...groups.values()].sort((left, right) => blame(right) - blame(left))
}
