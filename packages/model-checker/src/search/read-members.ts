import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'

/**
 * Notes which members of the nodes some properties read. A property is a pure function of the nodes. If two states
 * agree on all that it has read in one of them, it takes the same path through its code in the other, and has the same
 * result. Apart from the declared fields, only the host differs between states, because it shows the node's clock.
 */
export class ReadMembers<N extends AnyNode> {
  /** What has been read of any node. One set serves all nodes, so that it also holds after a permutation of them. */
  readonly names = new Set<string>()
  readonly #unread: Set<string | symbol>
  readonly #handler: ProxyHandler<N> = {
    get: (node, name, receiver) => {
      this.#note(name)
      return Reflect.get(node, name, receiver)
    },
    getOwnPropertyDescriptor: (node, name) => {
      this.#note(name)
      return Reflect.getOwnPropertyDescriptor(node, name)
    },
  }

  constructor(nodeClass: AnyNodeClass<N>) {
    this.#unread = new Set([...Object.keys(nodeClass.state.fields), 'host'])
  }

  /** Returns the result of a function of these nodes, and notes what it reads. */
  watch<T>(nodes: ReadonlyMap<NodeId, N>, evaluate: (nodes: ReadonlyMap<NodeId, N>) => T): T {
    if (this.#unread.size === 0) return evaluate(nodes)
    const watched = new Map<NodeId, N>()
    for (const [id, node] of nodes) watched.set(id, new Proxy(node, this.#handler))
    try {
      return evaluate(watched)
    } catch {
      // A proxy has no private members, so the error may be ours. The function then counts as reading everything.
      for (const name of this.#unread) this.#note(name)
      return evaluate(nodes)
    }
  }

  #note(name: string | symbol): void {
    if (this.#unread.delete(name)) this.names.add(name as string)
  }
}
