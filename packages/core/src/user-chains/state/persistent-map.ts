// An immutable AVL tree. Every block has its own version of the state, which shares all unchanged subtrees with its
// parent's version. Clients choose the keys, so a hash trie would let them choose collisions.

interface Branch<Value> {
  readonly key: string
  readonly value: Value
  readonly left: PersistentMap<Value>
  readonly right: PersistentMap<Value>
  readonly height: number
}

/** The empty map is undefined. */
export type PersistentMap<Value> = Branch<Value> | undefined

export function valueAt<Value>(map: PersistentMap<Value>, key: string): Value | undefined {
  let branch = map
  while (branch && branch.key !== key) branch = key < branch.key ? branch.left : branch.right
  return branch?.value
}

export function withEntry<Value>(
  map: PersistentMap<Value>,
  key: string,
  value: Value,
): Branch<Value> {
  if (!map || key === map.key) return branchOf({ key, value }, map?.left, map?.right)
  return key < map.key
    ? balanced(map, withEntry(map.left, key, value), map.right)
    : balanced(map, map.left, withEntry(map.right, key, value))
}

export function withoutKey<Value>(map: PersistentMap<Value>, key: string): PersistentMap<Value> {
  if (!map) return undefined
  const { left, right } = map
  if (key < map.key) return balanced(map, withoutKey(left, key), right)
  if (key > map.key) return balanced(map, left, withoutKey(right, key))
  if (!right) return left
  let successor = right
  while (successor.left) successor = successor.left
  return balanced(successor, left, withoutKey(right, successor.key))
}

/** The entries whose keys are `first` or later, in the order of their keys. */
export function* entriesFrom<Value>(
  map: PersistentMap<Value>,
  first: string,
): Generator<[string, Value], void> {
  if (!map) return
  if (map.key >= first) {
    yield* entriesFrom(map.left, first)
    yield [map.key, map.value]
  }
  yield* entriesFrom(map.right, first)
}

type Entry<Value> = Pick<Branch<Value>, 'key' | 'value'>

const heightOf = (map: PersistentMap<unknown>) => map?.height ?? 0

function branchOf<Value>(
  { key, value }: Entry<Value>,
  left: PersistentMap<Value>,
  right: PersistentMap<Value>,
): Branch<Value> {
  return { key, value, left, right, height: 1 + Math.max(heightOf(left), heightOf(right)) }
}

/** Joins two subtrees whose heights differ by at most 2. */
function balanced<Value>(
  entry: Entry<Value>,
  left: PersistentMap<Value>,
  right: PersistentMap<Value>,
): Branch<Value> {
  if (left && left.height > heightOf(right) + 1) {
    const inner = left.right
    return inner && inner.height > heightOf(left.left)
      ? branchOf(inner, branchOf(left, left.left, inner.left), branchOf(entry, inner.right, right))
      : branchOf(left, left.left, branchOf(entry, inner, right))
  }
  if (right && right.height > heightOf(left) + 1) {
    const inner = right.left
    return inner && inner.height > heightOf(right.right)
      ? branchOf(
          inner,
          branchOf(entry, left, inner.left),
          branchOf(right, inner.right, right.right),
        )
      : branchOf(right, branchOf(entry, left, inner), right.right)
  }
  return branchOf(entry, left, right)
}
