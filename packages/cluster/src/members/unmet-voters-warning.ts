import type { KnownMembers } from '@quorate/core/members/known-members'
import type { NodeId } from '@quorate/core/model'

const checkMs = 1_000
/** In an ordinary start, the members come up within this time. A cluster that cannot serve says why sooner. */
const graceMs = { serving: 30_000, waiting: 10_000 }
const repeatMs = 600_000
export const allHaveMet = 'all initial members have now met'

/**
 * Warns while the initial voters have not all met, and says when they have.
 * @param isWaiting whether the unanimous first election holds this node back
 * @param isForeign whether a voter runs in another cluster, so that the advice to start it would mislead
 * @returns a function that ends the warnings
 */
export function warnOfUnmetVoters(
  known: KnownMembers,
  isWaiting: () => boolean,
  isForeign: (node: NodeId) => boolean,
  warn: (message: string) => void,
): () => void {
  // What its peers have stored is forgotten at a restart. A node that has all ids assumes that they do too, or else it
  // would warn whenever a peer is down.
  if (known.unknownVoters.length === 0 && !isWaiting()) return () => {}
  let elapsedMs = 0
  let warnedMs: number | undefined
  const timer = setInterval(() => {
    elapsedMs += checkMs
    if (known.unconfirmedVoters.length === 0) {
      clearInterval(timer)
      if (warnedMs !== undefined) warn(allHaveMet)
      return
    }
    const firstMs = isWaiting() ? graceMs.waiting : graceMs.serving
    if (elapsedMs < (warnedMs === undefined ? firstMs : warnedMs + repeatMs)) return
    const missing = missingVoters(known).filter((node) => !isForeign(node))
    if (missing.length === 0) return
    warnedMs = elapsedMs
    warn(warningOf(known, missing, isWaiting()))
  }, checkMs).unref()
  return () => clearInterval(timer)
}

/** While one voter is unknown, no other can confirm that it knows all, so naming those would mislead. */
function missingVoters(known: KnownMembers): NodeId[] {
  return known.unknownVoters.length > 0 ? known.unknownVoters : known.unconfirmedVoters
}

function warningOf(known: KnownMembers, missing: readonly NodeId[], isWaiting: boolean): string {
  const names = known.identity.table.entries
    .filter(({ node }) => missing.includes(node))
    .map(({ node, address }) => `node ${node} (${address})`)
    .join(', ')
  return isWaiting
    ? `the unanimous first election is waiting for ${names}: start all initial members, and check that they can reach each other`
    : `not all initial members have met, so one lost data directory could lose acknowledged writes: start ${names}, and check that all members can reach each other`
}
