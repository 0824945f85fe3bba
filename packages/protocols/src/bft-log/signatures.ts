import {
  bytes,
  type Host,
  type Immutable,
  type Infer,
  list,
  type NodeId,
  nodeId,
  type Signature,
  struct,
} from '@quorate/protocol-api'

/** Signatures of one statement, by ascending node. */
export const Signatures = list(struct({ node: nodeId, signature: bytes }))
export type Signatures = Immutable<Infer<typeof Signatures>>

/** Have at least `needed` different nodes signed the statement? The ascending order rules out duplicates. */
export function areSignaturesOf(
  host: Host<never, never, never>,
  statement: Uint8Array,
  signatures: Signatures,
  needed: number,
): boolean {
  if (signatures.length < needed) return false
  let last = -1
  for (const { node, signature } of signatures) {
    if (node <= last || node >= host.nodes.length) return false
    if (!host.verify(node, statement, signature)) return false
    last = node
  }
  return true
}

/** The signatures of the messages that `chosen` accepts, by ascending node. */
export function signaturesOf<S extends { readonly signature: Signature }>(
  messages: ReadonlyMap<NodeId, S>,
  chosen: (message: S) => boolean,
): Signatures {
  const signatures: { node: NodeId; signature: Signature }[] = []
  for (const [node, message] of messages) {
    if (chosen(message)) signatures.push({ node, signature: message.signature })
  }
  return signatures.sort((left, right) => left.node - right.node)
}
