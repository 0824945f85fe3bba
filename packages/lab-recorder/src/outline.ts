import type { Micros, NodeId, Period } from '@quorate/protocol-api'
import type { FaultInterval, RecordedMark, Recording } from './recording.ts'

/** An overview of a run: its leaders, faults and commits. It stays small however long the run is. */
export interface Outline {
  readonly leaders: readonly LeaderInterval[]
  readonly faults: readonly FaultInterval[]
  readonly marks: readonly Omit<RecordedMark, 'step'>[]
}

type Outlined = Pick<Recording, 'nodeStates' | 'marks' | 'faults' | 'toMicros'>

/** A period during which a node was the leader. */
interface LeaderInterval {
  readonly node: NodeId
  readonly fromMicros: Micros
  readonly toMicros: Micros
  readonly period: Period | undefined
}

/** An outline divides a run into this many intervals. */
const resolution = 400

/**
 * The outline of a run up to the end of a window.
 * @param before the outline of the windows before it
 */
export function outlineOf(recording: Outlined, endMicros: Micros, before?: Outline): Outline {
  const partOf = (micros: Micros) => Math.floor((micros / Math.max(1, endMicros)) * resolution)
  const achieved = recording.marks.filter(({ kind }) => kind !== 'client' && kind !== 'stands')
  return {
    leaders: lastOfEach(
      leadersOf(recording, before?.leaders ?? []),
      ({ fromMicros, toMicros }) => `${partOf(fromMicros)} ${partOf(toMicros)}`,
    ),
    faults: lastOfEach(
      [...(before?.faults ?? []), ...recording.faults],
      ({ spec, atMicros }) => `${spec} ${atMicros}`,
    ),
    marks: lastOfEach(
      [...(before?.marks ?? []), ...achieved],
      ({ kind, atMicros }) => `${kind} ${partOf(atMicros)}`,
    ),
  }
}

function lastOfEach<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()]
}

function leadersOf(recording: Outlined, before: readonly LeaderInterval[]): LeaderInterval[] {
  const leaders = [...before]
  for (const [node, nodeStates] of recording.nodeStates.entries()) {
    let latest = leaders.findLastIndex((interval) => interval.node === node)
    for (const [index, { atMicros, summary }] of nodeStates.entries()) {
      if (summary?.status !== 'leader') continue
      const { period } = summary
      const toMicros = nodeStates[index + 1]?.atMicros ?? recording.toMicros
      const interval = leaders[latest]
      if (interval?.toMicros === atMicros && interval.period?.number === period?.number)
        leaders[latest] = { ...interval, toMicros }
      else latest = leaders.push({ node, fromMicros: atMicros, toMicros, period }) - 1
    }
  }
  return leaders.sort((one, other) => one.fromMicros - other.fromMicros)
}
