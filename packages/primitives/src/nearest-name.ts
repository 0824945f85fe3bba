/**
 * The hint after an unknown name, ` (Did you mean raft?)`, or an empty string if no known name is similar.
 * Case and word separators are ignored.
 */
export function didYouMean(name: string, known: readonly string[]): string {
  const nearest = nearestName(name, known)
  return nearest === undefined ? '' : ` (Did you mean ${nearest}?)`
}

/** The known name that is most similar, or undefined if none is similar. Ties go to the earlier name. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const given = plain(name)
  const most = Math.min(3, Math.floor(given.length / 3))
  const near = known
    .map((candidate) => ({ candidate, distance: editDistance(given, plain(candidate)) }))
    .filter(({ distance }) => distance <= most)
    .sort((left, right) => left.distance - right.distance)
  return near[0]?.candidate
}

function plain(name: string): string {
  return name.toLowerCase().replace(/[\s_-]/g, '')
}

/** The Damerau-Levenshtein distance: the number of insertions, deletions, substitutions and transpositions. */
function editDistance(one: string, other: string): number {
  // Names whose lengths differ by more are never similar. This also bounds the work, since the
  // given name may be of any length.
  if (Math.abs(one.length - other.length) > 3) return Number.POSITIVE_INFINITY
  let beforeLast: number[] = []
  let last = Array.from({ length: other.length + 1 }, (_, column) => column)
  for (let row = 1; row <= one.length; row += 1) {
    const current = [row]
    for (let column = 1; column <= other.length; column += 1) {
      const same = one[row - 1] === other[column - 1]
      const swapped = one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1]
      current[column] = Math.min(
        (last[column] as number) + 1,
        (current[column - 1] as number) + 1,
        (last[column - 1] as number) + (same ? 0 : 1),
        swapped ? (beforeLast[column - 2] as number) + 1 : Number.POSITIVE_INFINITY,
      )
    }
    beforeLast = last
    last = current
  }
  return last[other.length] as number
}
