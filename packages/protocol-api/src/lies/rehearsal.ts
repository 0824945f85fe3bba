import type { AnyNode, AnyNodeClass, FieldObject, Host, NodeId } from '../contract/index.ts'

/** What a node did with a message, in a step that had no effect on the simulator. */
export interface Rehearsal {
  /** Whether it changed its state, called its host to act, or threw. */
  readonly hasReacted: boolean
  /** What `host.hash` returned, in order. */
  readonly digests: readonly Uint8Array[]
  /** The calls of `host.verify` that failed. */
  readonly rejected: readonly { signer: NodeId; bytes: Uint8Array; signature: Uint8Array }[]
}

const noBytes = () => new Uint8Array(0)

/**
 * Runs a node's `receive` on a copy of its state. The node's own host only identifies it, hashes and verifies.
 * The application is a stub, since a message that reaches it has been accepted anyway.
 * @param cryptography hashes and verifies in place of a host that would charge the node for it
 */
export function rehearse(
  receiver: AnyNode,
  from: NodeId,
  message: unknown,
  cryptography: Pick<AnyNode['host'], 'hash' | 'verify'> = receiver.host,
): Rehearsal {
  const real = receiver.host
  const digests: Uint8Array[] = []
  const rejected: Rehearsal['rejected'][number][] = []
  const ownSignature = noBytes()
  let hasActed = false
  const act = () => {
    hasActed = true
    return 0
  }
  const host: Host<unknown, unknown, string> = {
    self: real.self,
    nodes: real.nodes,
    peers: real.peers,
    roles: real.roles,
    stakes: real.stakes,
    ...(real.lottery && { lottery: real.lottery }),
    ...(real.expiringKeys && { expiringKeys: real.expiringKeys }),
    application: {
      apply: noBytes,
      query: noBytes,
      snapshot: noBytes,
      restore() {},
      undo() {},
      forgetUndo() {},
    },
    // A cached verdict would hide the call of `verify`.
    arena: new Map(),
    now: () => real.now(),
    random: () => 0,
    send: act,
    sendEagerly: act,
    persist: act,
    output: act,
    reply: act,
    replyEagerly: act,
    mine: act,
    stopMining: act,
    setTimer() {},
    cancelTimer() {},
    sign: () => ownSignature,
    verifyWork: (id, nBits) => real.verifyWork(id, nBits),
    hash(bytes) {
      const digest = cryptography.hash(bytes)
      digests.push(digest)
      return digest
    },
    verify(signer, bytes, signature) {
      const isValid = cryptography.verify(signer, bytes, signature)
      // The receiver may check its own vote, which has no real signature here.
      if (!isValid && signature !== ownSignature)
        rejected.push({ signer, bytes: bytes.slice(), signature })
      return isValid
    },
  }
  const nodeClass = receiver.constructor as AnyNodeClass
  const copy = new nodeClass(host, receiver.parameters as never)
  const [before, after] = [receiver, copy] as unknown as [FieldObject, FieldObject]
  nodeClass.state.copyInto(before, after)
  try {
    copy.receive(from, message)
  } catch {
    hasActed = true
  }
  return { hasReacted: hasActed || !nodeClass.state.equal(before, after), digests, rejected }
}
