import type { CurrentNode, NodeState } from './node-state.ts'

/** Returns a function that gives the running node's own value, which is created on first use. */
export function perNode<Value>(
  current: CurrentNode,
  create: (node: NodeState) => Value,
): () => Value {
  const values = new WeakMap<NodeState, Value>()
  return () => {
    const node = current()
    if (!values.has(node)) values.set(node, create(node))
    return values.get(node)!
  }
}
