import type { Micros, NodeId, Period } from '../model/index.ts'
import type { FaultInterval, RecordedMark, Recording } from './recording.ts'

/** An overview of a run: its leaders, faults and commits. It stays small however long the run is. */
export interface Outline {
  readonly reigns: readonly Reign[]
  readonly faults: readonly FaultInterval[]
  readonly marks: readonly Omit<RecordedMark, 'step'>[]
}

export interface Reign {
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
export function outlineOf(film: Recording, endMicros: Micros, before?: Outline): Outline {
  const partOf = (micros: Micros) => Math.floor((micros / Math.max(1, endMicros)) * resolution)
  const achieved = film.marks.filter(({ kind }) => kind !== 'client' && kind !== 'stands')
  return {
    reigns: lastOfEach(
      reignsOf(film, before?.reigns ?? []),
      ({ fromMicros, toMicros }) => `${partOf(fromMicros)} ${partOf(toMicros)}`,
    ),
    faults: lastOfEach(
      [...(before?.faults ?? []), ...film.faults],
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

function reignsOf(film: Recording, before: readonly Reign[]): Reign[] {
  const reigns = [...before]
  for (const [node, glances] of film.glances.entries()) {
    let latest = reigns.findLastIndex((reign) => reign.node === node)
    for (const [place, { atMicros, glance }] of glances.entries()) {
      if (glance?.standing !== 'leads') continue
      const { period } = glance
      const toMicros = glances[place + 1]?.atMicros ?? film.toMicros
      const reign = reigns[latest]
      if (reign?.toMicros === atMicros && reign.period?.number === period?.number)
        reigns[latest] = { ...reign, toMicros }
      else latest = reigns.push({ node, fromMicros: atMicros, toMicros, period }) - 1
    }
  }
  return reigns.sort((one, other) => one.fromMicros - other.fromMicros)
}
