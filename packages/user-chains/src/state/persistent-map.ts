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

/** A key whose value differs between two maps. A value is undefined in the map that lacks the key. */
export interface Difference<Value> {
  readonly key: string
  readonly before: Value | undefined
  readonly after: Value | undefined
}

/** The differences in the order of their keys. It skips the subtrees that the maps share, so few changes cost little. */
export function* differences<Value>(
  before: PersistentMap<Value>,
  after: PersistentMap<Value>,
): Generator<Difference<Value>, void> {
  // Each stack has the entries that are still to come, with the first on top. A leaf stands for one entry.
  const [olds, news] = [before ? [before] : [], after ? [after] : []]
  while (olds.length + news.length > 0) {
    const [old, current] = [olds.at(-1), news.at(-1)]
    if (old !== current && Math.max(heightOf(old), heightOf(current)) > 1) {
      expandTop(heightOf(old) > heightOf(current) ? olds : news)
      continue
    }
    const { key } = (!current || (old && old.key < current.key) ? old : current) as Branch<Value>
    const [was, is] = [olds, news].map((stack) =>
      stack.at(-1)?.key === key ? stack.pop()?.value : undefined,
    )
    if (was !== is) yield { key, before: was, after: is }
  }
}

function expandTop<Value>(stack: Branch<Value>[]): void {
  const top = stack.pop() as Branch<Value>
  if (top.right) stack.push(top.right)
  stack.push(branchOf(top, undefined, undefined))
  if (top.left) stack.push(top.left)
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
