/**
 * A renaming of nodes, indexed by the old id. It is a permutation of 0 to n − 1, and any other number is
 * unchanged.
 */
export type Renaming = readonly number[]

/**
 * The `rename` of types whose values name no nodes. Containers of such types use it too, without
 * looking into their values.
 */
export function unchanged<T>(value: T): T {
  return value
}

/** The list with every element renamed; the same list if nothing changes. */
export function renameEach<T>(
  values: readonly T[],
  rename: (value: T, renaming: Renaming) => T,
  renaming: Renaming,
): readonly T[] {
  let renamed: T[] | undefined
  for (let i = 0; i < values.length; i += 1) {
    const before = values[i] as T
    const after = rename(before, renaming)
    if (after === before) continue
    renamed ??= values.slice()
    renamed[i] = after
  }
  return renamed ?? values
}
