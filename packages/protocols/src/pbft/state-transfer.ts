/**
 * State transfer (thesis, §5.3): a replica may fall so far behind that the others have discarded what it
 * lacks. It then fetches the state of a stable checkpoint, in parts.
 *
 * A checkpoint's digest is that of the list of its parts' digests, a tree of two levels. A quorum has
 * certified it. So each part can be verified by itself, and a wrong one is detected at once and requested
 * from another replica.
 */

import { bytes, type Digest, equalBytes, list, type NodeId } from '@quorate/protocol-api'
import type { Message, StableCertificate } from './pbft.messages.ts'
import type { Transfer } from './pbft.state.ts'
import type { Pbft } from './pbft.ts'
import { isStableProof } from './proofs.ts'
import { sendStatusTo } from './status.ts'

const PartDigests = list(bytes)

export function partDigests({ host, parameters }: Pbft, content: Uint8Array): Digest[] {
  const { statePartBytes } = parameters
  const digests: Digest[] = []
  for (let start = 0; start < content.length; start += statePartBytes) {
    digests.push(host.hash(content.subarray(start, start + statePartBytes)))
  }
  return digests
}

/** A checkpoint's digest. */
export function digestOfParts(replica: Pbft, digests: Digest[]): Digest {
  return replica.digestOf(PartDigests, digests)
}

// ── The replica that has fallen behind. ──

/** Starts to fetch a stable checkpoint that this replica has not reached. */
export function fetchState(replica: Pbft, certificate: StableCertificate, source: NodeId): void {
  if (isFetchingAtLeast(replica, certificate)) return
  replica.transfer = { certificate, source, digests: undefined, parts: [], heard: true }
  fetchNext(replica)
}

export function onStable(replica: Pbft, from: NodeId, { certificate }: Message<'stable'>): void {
  if (certificate.sequence <= replica.lowWatermark || isFetchingAtLeast(replica, certificate))
    return
  if (isStableProof(replica, certificate)) replica.learnStable(certificate, from)
}

/** Is the state of this checkpoint, or of a later one, being fetched already? */
function isFetchingAtLeast({ transfer }: Pbft, { sequence }: StableCertificate): boolean {
  return transfer !== undefined && transfer.certificate.sequence >= sequence
}

function fetchNext({ transfer, host }: Pbft): void {
  if (transfer === undefined) return
  const { certificate, source, digests, parts } = transfer
  const { sequence } = certificate
  if (source === host.self) return
  const part = digests === undefined ? 0 : parts.length + 1
  host.sendEagerly(source, { kind: 'fetchState', sequence, part })
}

export function onStateParts(replica: Pbft, from: NodeId, message: Message<'stateParts'>): void {
  const { sequence, digests } = message
  const transfer = transferFrom(replica, from, sequence)
  if (transfer === undefined || transfer.digests !== undefined) return
  if (!equalBytes(digestOfParts(replica, digests.slice()), transfer.certificate.digest)) {
    switchSource(replica)
    return
  }
  transfer.digests = digests.slice()
  continueTransfer(replica)
}

export function onStatePart(replica: Pbft, from: NodeId, message: Message<'statePart'>): void {
  const { sequence, part, data } = message
  const transfer = transferFrom(replica, from, sequence)
  const expected = transfer?.digests?.[part - 1]
  if (transfer === undefined || expected === undefined) return
  if (part !== transfer.parts.length + 1) return
  if (!replica.isPart(data, expected)) {
    switchSource(replica)
    return
  }
  transfer.parts.push(data)
  continueTransfer(replica)
}

/** The transfer in progress, if it is for this checkpoint and source and is still needed. */
function transferFrom(replica: Pbft, source: NodeId, sequence: number): Transfer | undefined {
  const { transfer } = replica
  if (transfer?.source !== source || transfer.certificate.sequence !== sequence) return undefined
  return endIfReached(replica, transfer) ? undefined : transfer
}

/** The replica may have executed as far by itself in the meantime. */
function endIfReached(replica: Pbft, { certificate, source }: Transfer): boolean {
  if (certificate.sequence > replica.executed) return false
  replica.transfer = undefined
  replica.learnStable(certificate, source)
  return true
}

function continueTransfer(replica: Pbft): void {
  const { transfer } = replica
  if (transfer?.digests === undefined) return
  transfer.heard = true
  if (transfer.parts.length < transfer.digests.length) fetchNext(replica)
  else installState(replica, transfer)
}

function installState(replica: Pbft, { certificate, source, parts }: Transfer): void {
  replica.transfer = undefined
  const before = replica.index
  replica.makeStable(certificate, joined(parts))
  replica.restoreStable()
  const { index, host } = replica
  if (index > before) host.output({ kind: 'restored', index, term: 0 })
  forgetExecuted(replica)
  replica.executeCommitted(true)
  replica.proposeBatches()
  sendStatusTo(replica, source)
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const content = new Uint8Array(parts.reduce((total, part) => total + part.length, 0))
  let offset = 0
  for (const part of parts) {
    content.set(part, offset)
    offset += part.length
  }
  return content
}

/** Drops the pending requests that the fetched state has already executed. */
function forgetExecuted(replica: Pbft): void {
  for (const { client } of replica.queue.slice()) {
    const request = replica.requests.get(client)
    const session = replica.sessions.get(client)
    if (request === undefined || session === undefined) continue
    if (request.sequence > session.sequence) continue
    if (request.sequence === session.sequence) replica.replyDone(request, session.result)
    replica.forgetRequest(request)
  }
}

/** At every tick: checks that the source has replied since the last one. */
export function watchTransfer(replica: Pbft): void {
  const { transfer } = replica
  if (transfer === undefined || endIfReached(replica, transfer)) return
  if (!transfer.heard) switchSource(replica)
  transfer.heard = false
}

/** The source is silent or Byzantine, so requests the remaining parts from the next replica. */
function switchSource(replica: Pbft): void {
  const { transfer, host } = replica
  if (transfer === undefined) return
  const index = host.peers.indexOf(transfer.source)
  transfer.source = host.peers[(index + 1) % host.peers.length] as NodeId
  fetchNext(replica)
}

// ── The source. ──

/** Sends the digests of the parts (part 0), or one part (from 1 on), of the stable checkpoint's state. */
export function sendState(replica: Pbft, to: NodeId, message: Message<'fetchState'>): void {
  const { sequence, part } = message
  const { stable, stableContent: content, host } = replica
  if (stable === undefined || stable.sequence < sequence) return
  if (stable.sequence > sequence) {
    // That checkpoint has been replaced by a later one.
    host.send(to, { kind: 'stable', certificate: stable })
    return
  }
  if (part === 0) {
    host.send(to, { kind: 'stateParts', sequence, digests: partDigests(replica, content) })
    return
  }
  const { statePartBytes } = replica.parameters
  if ((part - 1) * statePartBytes >= content.length) return
  const data = content.subarray((part - 1) * statePartBytes, part * statePartBytes)
  host.send(to, { kind: 'statePart', sequence, part, data })
}
