import {
  clientSigner,
  decode,
  encode,
  equalBytes,
  type Outcome,
  type Protocol,
  type RequestId,
  signedRequest,
} from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import type { EtcdStore } from '@quorate/state-machines/etcd'
import type { ProcessHost } from '../host/process-host.ts'
import type { Membership } from '../members/membership.ts'
import { headerOnly, statusResponse } from '../wire/etcd-api.ts'
import { CallError, codes, failures, type Methods } from '../wire/method.ts'
import {
  awaitMethod,
  maxSignedBytes,
  openingCommand,
  RequestOutcome,
  replyStatement,
  SignedCall,
  SignedReply,
  signedMethod,
  unknownClient,
} from '../wire/signed-messages.ts'
import { statusOnly, unary } from './status-only.ts'

const answerTimeoutMs = 10_000

/** The error message for unsigned requests to a Byzantine cluster. */
export function unsignedRefusal({ title }: Protocol): string {
  return `a node of ${title} may be Byzantine, so a client must sign its requests and send them to all nodes: use --keys, or connect({ endpoints, keys })`
}

/** The methods of a node in a Byzantine cluster: signed requests with signed replies, and its status. */
export function signedMethods(protocol: Protocol, host: ProcessHost, members: Membership): Methods {
  // A Byzantine node may replay a client's request. Both share one promise, so the replay cannot steal the
  // reply.
  const waiting = new Map<string, Waiting>()
  const execute = async (call: SignedCall, submits: boolean): Promise<RequestOutcome> => {
    const { client, sequence, body, signature } = call
    if (body.length > maxSignedBytes) throw failures.tooLarge()
    if (!host.verify(clientSigner(client), signedRequest(call, body), signature)) {
      return { kind: 'refused', reason: unknownClient }
    }
    const key = `${client}:${sequence}`
    const request =
      waiting.get(key) ?? waitFor(host, { client, sequence }, () => waiting.delete(key))
    waiting.set(key, request)
    if (submits && !request.isSubmitted) {
      request.isSubmitted = true
      host.propose(protocol.requests.write?.(body, signature), { client, sequence }, request.answer)
    }
    const outcome = await request.outcome
    return outcome.kind === 'done' && equalBytes(body, openingCommand)
      ? { kind: 'opened', appliedIndex: host.status.appliedIndex }
      : outcome
  }
  const answering = (submits: boolean) =>
    unary(async (call) => {
      const verdict = encode(RequestOutcome, await execute(decode(SignedCall, call), submits))
      return encode(SignedReply, { verdict, signature: host.sign(replyStatement(call, verdict)) })
    })
  return statusOnly(unsignedRefusal(protocol), members, host.self, () => statusOf(host, members))
    .set(signedMethod, answering(true))
    .set(awaitMethod, answering(protocol.clients?.asks === 'all'))
}

/** A request whose outcome at least one call waits for. */
interface Waiting {
  readonly outcome: Promise<RequestOutcome>
  readonly answer: (outcome: Outcome) => void
  isSubmitted: boolean
}

function waitFor(host: ProcessHost, requestId: RequestId, ended: () => void): Waiting {
  let answer!: Waiting['answer']
  const outcome = new Promise<RequestOutcome>((resolve, reject) => {
    const timer = setTimeout(() => {
      host.forget(requestId, answer)
      reject(failures.timedOut())
    }, answerTimeoutMs).unref()
    answer = (reply) => {
      clearTimeout(timer)
      if (reply.kind === 'done' || reply.reason === sessionExpired) resolve(reply)
      // Any other refusal is local to this node. The others may still execute the request.
      else reject(new CallError(codes.unavailable, reply.reason))
    }
  }).finally(ended)
  host.awaitReply(requestId, answer)
  return { outcome, answer, isSubmitted: false }
}

function statusOf(host: ProcessHost, members: Membership): Uint8Array {
  const { leader, term: raftTerm } = host.status
  const { revision } = host.application as EtcdStore
  const header = {
    clusterId: members.clusterId,
    memberId: members.idOf(host.self),
    revision,
    raftTerm,
  }
  return Buffer.concat([
    headerOnly.encode({ header }),
    statusResponse.encode({
      leader: leader === undefined ? 0n : members.idOf(leader),
      raftTerm,
      nodeName: host.nodeName,
    }),
  ])
}
