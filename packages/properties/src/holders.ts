import type { NodeId } from '@quorate/protocol-api'

/** Storage for forgotten entries is freed once there are this many. */
const forgottenAtOnce = 4_096

/**
 * Tracks which nodes have had an entry on disk, by its index and version (its term or ballot). A checker uses
 * it to count quorums itself instead of trusting the nodes.
 *
 * Committed entries are forgotten, because they are never queried again. Each node has a column of numbers,
 * because every entry of a run is recorded.
 */
export class Holders {
  /** The entries up to this index are forgotten. */
  forgottenThrough = 0
  /** By node: the latest version of each entry after `start`. */
  private readonly latest: (number | undefined)[][] = []
  private start = 0
  /**
   * By index, for the few entries that were replaced: the versions that nodes had before the
   * latest.
   */
  private readonly earlier = new Map<
    number,
    { readonly version: number; readonly node: NodeId }[]
  >()

  note(index: number, version: number, node: NodeId): void {
    if (index <= this.forgottenThrough) return
    this.latest[node] ??= []
    const column = this.latest[node]
    const offset = index - this.start
    const known = column[offset]
    if (known === version) return
    if (known !== undefined) {
      const earlier = this.earlier.get(index) ?? []
      earlier.push({ version: known, node })
      this.earlier.set(index, earlier)
    }
    column[offset] = version
  }

  has(index: number, version: number, node: NodeId): boolean {
    if (this.latest[node]?.[index - this.start] === version) return true
    if (this.earlier.size === 0) return false
    const earlier = this.earlier.get(index)
    return earlier?.some((known) => known.version === version && known.node === node) ?? false
  }

  /** All versions of an entry that any disk has had. */
  versionsOf(index: number): Set<number> {
    const versions = new Set(this.earlier.get(index)?.map(({ version }) => version))
    for (const column of this.latest) {
      const version = column?.[index - this.start]
      if (version !== undefined) versions.add(version)
    }
    return versions
  }

  /** Forgets the entries up to this index, which will not be queried again. */
  forgetThrough(index: number): void {
    if (this.earlier.size > 0) {
      for (const known of this.earlier.keys()) if (known <= index) this.earlier.delete(known)
    }
    this.forgottenThrough = Math.max(this.forgottenThrough, index)
    const forgotten = this.forgottenThrough - this.start
    if (forgotten < forgottenAtOnce) return
    for (const column of this.latest) column?.splice(0, forgotten)
    this.start += forgotten
  }
}
