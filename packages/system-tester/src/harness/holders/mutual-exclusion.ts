import { type Action, acquisitionWords, type HolderViolation, timeOf } from './holder-records.ts'

export const oneHolder = 'one holder at a time'

/**
 * Checks one lock or election. A holder relies on the lock from its acquisition to its last accepted action, and these
 * spans must not overlap. A holder that stalls past its lease, and whose actions are then refused, has no such span.
 *
 * A resource that checks fencing tokens accepts an old token until it has seen a newer one. So the spans of holders with
 * tokens may overlap, as long as their actions are in the order of the tokens.
 */
export class MutualExclusion {
  /** In the order in which they ended. */
  readonly #actions: Action[] = []
  /** Those of them that had a higher token than all before them. */
  readonly #highest: Action[] = []

  accepted(action: Action): HolderViolation | undefined {
    const actions = this.#actions
    const since = action.holder.acquired.position
    const firstRecent = actions.findLastIndex(({ to }) => to.position < since) + 1
    // Of the actions that ended before this holder reported its grant, only one with a higher token can conflict.
    const highest = this.#highest.findLast(({ to }) => to.position < since) ?? []
    const candidates = actions.slice(firstRecent).concat(highest)
    const other = candidates.find((earlier) => conflict(earlier, action))
    actions.push(action)
    const [token, highestToken] = [action.holder.token, this.#highest.at(-1)?.holder.token]
    if (token !== undefined && (highestToken === undefined || token > highestToken))
      this.#highest.push(action)
    return other && violationOf(other, action)
  }
}

/** @param earlier ended before `later` did */
function conflict(earlier: Action, later: Action): boolean {
  const [one, other] = [earlier.holder, later.holder]
  if (one === other) return false
  if (one.token !== undefined && other.token !== undefined)
    return other.token < one.token && earlier.to.position < later.from.position
  return (
    one.acquired.position < later.from.position && other.acquired.position < earlier.from.position
  )
}

function violationOf(earlier: Action, later: Action): HolderViolation {
  const hasTokens = earlier.holder.token !== undefined && later.holder.token !== undefined
  const isLaterStale =
    hasTokens || later.holder.acquired.position < earlier.holder.acquired.position
  const [stale, current] = isLaterStale ? [later, earlier] : [earlier, later]
  const { host, acquired } = stale.holder
  const other = current.holder.host === host ? 'another holder on that host' : current.holder.host
  const successor = `${other} had ${acquisitionWords(current.holder)} at ${timeOf(current.holder.acquired)}`
  const rest = hasTokens
    ? `${successor} and had acted`
    : `${successor}. The actions of both were accepted`
  return {
    property: oneHolder,
    host,
    why: `${acquisitionWords(stale.holder)} at ${timeOf(acquired)}, and still acted after ${rest}${adviceOn(stale, current)}`,
    holders: [stale.holder, current.holder],
    actions: [current, stale],
  }
}

/** The test's own code may be at fault. */
function adviceOn(stale: Action, current: Action): string {
  const result = stale.doubtfulResult ?? current.doubtfulResult
  if (result !== undefined)
    return `. But one returned ${result}. If that is a refusal, return false instead`
  // A nested acquisition has the token of the outer one.
  return stale.holder.host === current.holder.host && stale.holder.token === current.holder.token
    ? '. If the lock is re-entrant, call acquired() only for the outermost acquisition'
    : ''
}
