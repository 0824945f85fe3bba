/** Returns a function that gives the running node's own value, which is created on first use. */
export function perNode<Node extends object, Value>(
  current: () => Node,
  create: (node: Node) => Value,
): () => Value {
  const values = new WeakMap<Node, Value>()
  return () => {
    const node = current()
    if (!values.has(node)) values.set(node, create(node))
    return values.get(node)!
  }
}
