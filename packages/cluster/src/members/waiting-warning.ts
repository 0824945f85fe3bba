import type { NodeId } from '@quorate/protocol-api'
import type { KnownMembers } from '@quorate/protocols/members/known-members'

const checkMs = 1_000
/** Members that are started together come up within this time. */
const graceMs = 5_000
const repeatMs = 600_000
export const allHaveMet = 'all initial members have now met'

/**
 * Says for whom a member of a new cluster waits, and then that the wait is over.
 * @param isForeign whether a member runs in another cluster, so that the advice to start it would mislead
 * @returns a function that ends the warnings
 */
export function warnWhileWaiting(
  known: KnownMembers,
  isWaiting: () => boolean,
  isForeign: (node: NodeId) => boolean,
  warn: (message: string) => void,
): () => void {
  let elapsedMs = 0
  let last: { readonly warning: string; readonly atMs: number } | undefined
  const timer = setInterval(() => {
    elapsedMs += checkMs
    if (!isWaiting()) {
      clearInterval(timer)
      if (last) warn(allHaveMet)
      return
    }
    const missing = missingMembers(known).filter((node) => !isForeign(node))
    if (elapsedMs < graceMs || missing.length === 0) return
    const warning = warningOf(known, missing)
    if (warning === last?.warning && elapsedMs < last.atMs + repeatMs) return
    last = { warning, atMs: elapsedMs }
    warn(warning)
  }, checkMs).unref()
  return () => clearInterval(timer)
}

/** While one member is unknown, no other can confirm that it knows all, so naming those would mislead. */
function missingMembers(known: KnownMembers): NodeId[] {
  return known.unknownMembers.length > 0 ? known.unknownMembers : known.unconfirmedMembers
}

function warningOf(known: KnownMembers, missing: readonly NodeId[]): string {
  const names = known.identity.table.entries
    .filter(({ node }) => missing.includes(node))
    .map(({ node, address }) => `node ${node} (${address})`)
    .join(', ')
  return `this node is waiting for ${names}, because a new cluster starts only once all its members have met. Start them, and check that they can reach each other. If the cluster has run before, keep their directories, which may have the only copy of its data`
}
