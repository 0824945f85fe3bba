import { initialVersion, type VersionOrder } from './version-order.ts'

/** Returns assumed entries of one key that contradict each other, or undefined if there are none. */
export function findVersionCycle(
  order: VersionOrder,
  entries: readonly number[],
  versions: Int32Array,
): number[] | undefined {
  const from = (entry: number) => versions[order.earlier.get(entry)] as number
  const to = (entry: number) => versions[order.later.get(entry)] as number
  const leaving = new Map<number, number[]>()
  for (const entry of entries) {
    if (!order.isAssumed(entry)) continue
    if (to(entry) === initialVersion) return [entry]
    const others = leaving.get(from(entry))
    if (others === undefined) leaving.set(from(entry), [entry])
    else others.push(entry)
  }
  // A depth-first search that uses up `leaving`, so it follows each entry once.
  for (const root of leaving.keys()) {
    const path: number[] = []
    const depthOf = new Map([[root, 0]])
    for (let version = root; ; ) {
      const entry = leaving.get(version)?.pop()
      if (entry === undefined) {
        depthOf.delete(version)
        const back = path.pop()
        if (back === undefined) break
        version = from(back)
        continue
      }
      path.push(entry)
      version = to(entry)
      const depth = depthOf.get(version)
      if (depth !== undefined) return path.slice(depth)
      depthOf.set(version, path.length)
    }
  }
  return undefined
}
