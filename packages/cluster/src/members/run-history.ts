// A directory id tells one directory from another, but a copy has the same id. So each start of a node, called a run,
// adds a random id to its directory's history. A count of the starts would not do, since an old copy reaches the same
// count as soon as it starts.

import { randomInt } from 'node:crypto'
import { type Infer, list, natural, struct } from '@quorate/protocol-api'

export const RunHistory = struct({
  /** Random. A directory that has lost its history begins another one, which cannot be compared with the first. */
  origin: natural,
  /** How many runs came before those in `ids`. */
  dropped: natural,
  ids: list(natural),
})
export type RunHistory = Infer<typeof RunHistory>

/** One run, with its position in its history. */
export const Run = struct({ origin: natural, position: natural, id: natural })
export type Run = Infer<typeof Run>

/** A history must fit into a handshake. */
export const maxRuns = 4_000
const maxHistories = 16

export function emptyHistory(): RunHistory {
  return { origin: randomId(), dropped: 0, ids: [] }
}

export function withNewRun({ origin, dropped, ids }: RunHistory): RunHistory {
  const excess = Math.max(0, ids.length + 1 - maxRuns)
  return { origin, dropped: dropped + excess, ids: [...ids.slice(excess), randomId()] }
}

/** Undefined if the directory has never run. */
export function lastRunOf({ origin, dropped, ids }: RunHistory): Run | undefined {
  const id = ids.at(-1)
  return id === undefined ? undefined : { origin, position: dropped + ids.length - 1, id }
}

/** Whether the history proves that one of these runs had another copy of the directory. */
export function lacksRun({ origin, dropped, ids }: RunHistory, runs: readonly Run[] = []): boolean {
  return runs.some(
    (run) =>
      run.origin === origin && run.position >= dropped && ids[run.position - dropped] !== run.id,
  )
}

/** Adds a run to those accepted from a peer. Each history keeps its last run, since a copy may still have that history. */
export function withAccepted(run: Run, runs: readonly Run[] = []): Run[] {
  return [...runs.filter(({ origin }) => origin !== run.origin), run].slice(-maxHistories)
}

function randomId(): number {
  return randomInt(2 ** 48 - 1)
}
