import type { NodeId } from '@quorate/protocol-api'
import { message } from '@quorate/state-machines/etcd'
import { ownPeerUrl } from '../etcd/methods/cluster.ts'
import type { Membership } from '../members/membership.ts'
import { empty, memberListResponse, methods } from '../wire/etcd-api.ts'
import { CallError, codes, type Method } from '../wire/method.ts'

/** etcd's methods for a node that reports only its status and its peer address, and refuses the others with this reason. */
export function statusOnly(
  refusal: string,
  members: Membership,
  self: NodeId,
  status: (request: Uint8Array) => Uint8Array,
): Map<string, Method> {
  const closed = refusing(refusal)
  const closedStream: Method = {
    kind: 'stream',
    request: message({}),
    response: message({}),
    open(stream) {
      stream.end(new CallError(codes.unimplemented, refusal))
      return { message() {}, ended() {} }
    },
  }
  const peerUrl: Method = {
    kind: 'unary',
    request: empty,
    response: memberListResponse,
    answer: () =>
      Promise.resolve(memberListResponse.encode(ownPeerUrl(members, members.idOf(self)))),
  }
  return new Map(Object.values(methods).map((path) => [path as string, closed]))
    .set(methods.snapshot, closedStream)
    .set(methods.ownPeerUrl, peerUrl)
    .set(
      methods.status,
      unary((request) => Promise.resolve(status(request))),
    )
}

export function refusing(reason: string): Method {
  return unary(() => Promise.reject(new CallError(codes.unimplemented, reason)))
}

export function unary(answer: (request: Uint8Array) => Promise<Uint8Array>): Method {
  return { kind: 'unary', request: message({}), response: message({}), answer }
}
