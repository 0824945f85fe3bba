import type { CycleType } from '../anomalies.ts'
import { edgeKinds } from '../inference/dependencies.ts'

/** A finite automaton over the kinds of a cycle's edges. It has at most 31 states. */
export interface Pattern {
  readonly start: number
  /** At `4 * state + kind`, the next state, or -1 if the edge is not allowed. */
  readonly next: Int8Array
  readonly isAccepting: readonly boolean[]
}

/** Numbers the states that can be reached. A step returns undefined to refuse an edge. */
function patternOf<State>(
  start: State,
  step: (state: State, kind: number) => State | undefined,
  accepts: (state: State) => boolean,
): Pattern {
  const states = [start]
  const next: number[] = []
  for (const state of states) {
    for (let kind = 0; kind <= edgeKinds.order; kind++) {
      const after = step(state, kind)
      const known = states.findIndex((other) => JSON.stringify(other) === JSON.stringify(after))
      next.push(after === undefined || known >= 0 ? known : states.push(after) - 1)
    }
  }
  return { start: 0, next: Int8Array.from(next), isAccepting: states.map(accepts) }
}

const isRw = (kind: number) => kind === edgeKinds.rw

/** Whether the first and the last edge are rw matters, because they are adjacent in the cycle. */
interface Ends {
  readonly first?: boolean
  readonly last?: boolean
}

/** The cycles of each type, from whichever transaction they are read. */
export function cyclePattern(type: CycleType): Pattern {
  switch (type) {
    case 'G0':
      return anyCycle()
    case 'G1c':
      return patternOf<boolean>(false, (hasWr, kind) => hasWr || kind === edgeKinds.wr, Boolean)
    case 'G-single':
      return patternOf<boolean>(
        false,
        (hasRw, kind) => (hasRw && isRw(kind) ? undefined : hasRw || isRw(kind)),
        Boolean,
      )
    case 'G-nonadjacent':
      return patternOf<Ends & { count: number }>(
        { count: 0 },
        ({ first, last, count }, kind) =>
          last && isRw(kind)
            ? undefined
            : {
                first: first ?? isRw(kind),
                last: isRw(kind),
                count: Math.min(2, count + Number(isRw(kind))),
              },
        ({ first, last, count }) => count === 2 && !(first && last),
      )
    case 'G2-item':
      return patternOf<Ends | 'adjacent'>(
        {},
        (state, kind) =>
          state === 'adjacent' || (state.last && isRw(kind))
            ? 'adjacent'
            : { first: state.first ?? isRw(kind), last: isRw(kind) },
        (state) => state === 'adjacent' || (state.first === true && state.last === true),
      )
  }
}

export function anyCycle(): Pattern {
  return patternOf(true, () => true, Boolean)
}

/** The closed walks of the doubled graph through one copy of a transaction. */
export function walkWithoutAdjacentRw(isAfterRw: boolean): Pattern {
  return patternOf(
    isAfterRw,
    (last, kind) => (last && isRw(kind) ? undefined : isRw(kind)),
    (last) => last === isAfterRw,
  )
}

/** The type of a cycle with edges of these kinds. */
export function cycleTypeOf(kinds: readonly number[]): CycleType {
  const rwCount = kinds.filter(isRw).length
  if (rwCount === 0) return kinds.includes(edgeKinds.wr) ? 'G1c' : 'G0'
  if (rwCount === 1) return 'G-single'
  const hasAdjacent = kinds.some((kind, i) => isRw(kind) && isRw(kinds.at(i - 1) as number))
  return hasAdjacent ? 'G2-item' : 'G-nonadjacent'
}
