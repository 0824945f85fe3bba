import type { AnyNode, StoredLog } from '@quorate/protocol-api'
import type { LogRules } from './log-rules.ts'

/**
 * For a protocol whose records only its own class understands. A log can be read up to its first damage, and the most
 * up-to-date one is taken as a whole. All its entries count as being of its last term.
 */
export function declaredRules(storedLogOf: (node: AnyNode) => StoredLog): LogRules {
  return {
    truncates: true,
    // An acceptor may hold a later value with gaps before it, so its log alone proves nothing.
    isCompleteWithQuorum: false,

    read({ node, records }) {
      if (node === undefined) return { entries: [], snapshots: [] }
      for (const record of records) node.apply(record)
      const { snapshot: handle, snapshotIndex, entries, lastTerm: term } = storedLogOf(node)
      return {
        entries: entries.map((write, offset) => ({
          index: snapshotIndex + offset + 1,
          term,
          write,
        })),
        snapshots: handle ? [{ index: snapshotIndex, term, handle }] : [],
      }
    },

    follow(base, runs) {
      const logs = runs
        .map(({ entries }) => entries.filter(({ index }) => index > base.index))
        // The log of a deposed leader may differ from a later snapshot.
        .filter(([first]) => first?.index === base.index + 1 && first.term >= base.term)
      const termOf = (entries: (typeof logs)[number]) => entries[0]?.term ?? 0
      return (
        logs.sort((left, right) => termOf(right) - termOf(left) || right.length - left.length)[0] ??
        []
      )
    },
  }
}
