import {
  bigInt64,
  bytes,
  calls,
  deleteRequest,
  header,
  int64,
  keyValue,
  type MessageOf,
  message,
  nested,
  rangeOf,
} from '@quorate/state-machines/etcd'
import { headerOnly } from '../../wire/etcd-api.ts'
import { CallError, codes, type MessageStream } from '../../wire/method.ts'
import type { Backend } from '../backend.ts'
import { type Call, type Handlers, type StreamSession, streaming, unary } from '../handler.ts'
import { keysOf, type LockQueues } from './lock-queues.ts'

const lockRequest = message({ name: bytes(1), lease: bigInt64(2) })
const lockResponse = message({ header, key: bytes(2) })
const unlockRequest = message({ key: bytes(1) })
const leaderKey = message({ name: bytes(1), key: bytes(2), rev: int64(3), lease: bigInt64(4) })
const campaignRequest = message({ name: bytes(1), lease: bigInt64(2), value: bytes(3) })
const campaignResponse = message({ header, leader: nested(2, leaderKey) })
const leaderRequest = message({ name: bytes(1) })
const leaderResponse = message({ header, kv: nested(2, keyValue) })
/** For proclaiming and resigning. */
const leadersRequest = message({ leader: nested(1, leaderKey), value: bytes(2) })

export function lockHandlers(backend: Backend, queues: LockQueues): Handlers {
  return {
    '/v3lockpb.Lock/Lock': unary(
      'users',
      lockRequest,
      lockResponse,
      async ({ name, lease }, call) => {
        const { key } = await queues.acquire(call, name, lease, '')
        return { header: backend.header(), key }
      },
    ),
    '/v3lockpb.Lock/Unlock': unary('users', unlockRequest, headerOnly, async (request, call) =>
      headerOnly.decode(await backend.write(call, calls.delete, deleteRequest.encode(request))),
    ),
  }
}

export function electionHandlers(backend: Backend, queues: LockQueues): Handlers {
  const campaign = unary('users', campaignRequest, campaignResponse, async (request, call) => {
    const { name, value } = request
    const { key, createRevision, lease } = await queues.acquire(call, name, request.lease, value)
    return { header: backend.header(), leader: { name, key, rev: createRevision, lease } }
  })
  const proclaim = unary('users', leadersRequest, headerOnly, async ({ leader, value }, call) => {
    const { key, rev, lease } = given(leader)
    const response = await queues.changeIfOwn(call, key, rev, { requestPut: { key, value, lease } })
    if (!response.succeeded) throw new CallError(codes.unknown, 'election: not leader')
    return response
  })
  const resign = unary('users', leadersRequest, headerOnly, ({ leader }, call) => {
    const { key, rev } = given(leader)
    return queues.changeIfOwn(call, key, rev, { requestDeleteRange: { key } })
  })
  const leader = unary('users', leaderRequest, leaderResponse, ({ name }, call) =>
    backend.read(call, () => {
      const kv = queues.first(call, name)
      if (kv === undefined) throw new CallError(codes.unknown, 'election: no leader')
      return leaderResponse.encode({ header: backend.header(), kv })
    }),
  )
  const observe = streaming('users', leaderRequest, leaderResponse, (stream, call) =>
    observing(backend, queues, stream, call),
  )
  return {
    '/v3electionpb.Election/Campaign': campaign,
    '/v3electionpb.Election/Proclaim': proclaim,
    '/v3electionpb.Election/Resign': resign,
    '/v3electionpb.Election/Leader': leader,
    '/v3electionpb.Election/Observe': observe,
  }
}

function given(leader: MessageOf<typeof leaderKey> | undefined): MessageOf<typeof leaderKey> {
  if (leader === undefined) throw new CallError(codes.unknown, '"leader" field must be provided')
  return leader
}

/** Sends the leader's key whenever it has changed. Of changes in quick succession, only the last may be sent. */
function observing(
  backend: Backend,
  queues: LockQueues,
  stream: MessageStream,
  call: Call,
): StreamSession {
  let hasEnded = false
  let wake = () => {}
  stream.onDrain(() => wake())
  const observe = async (name: string) => {
    let sentRevision = 0
    while (!hasEnded) {
      const woken = new Promise<void>((resolve) => {
        wake = resolve
      })
      const stopListening = backend.notifier.once(rangeOf(keysOf(name)), wake)
      const sending = backend.read(call, () => {
        const kv = queues.first(call, name)
        if (kv === undefined || kv.modRevision === sentRevision || stream.isFull) return
        sentRevision = kv.modRevision
        stream.send(leaderResponse.encode({ header: backend.header(), kv }))
      })
      await Promise.all([sending, woken]).finally(stopListening)
    }
  }
  let observed: Promise<void> | undefined
  return {
    message: (request) => (observed ??= observe(leaderRequest.decode(request).name)),
    ended: () => {
      hasEnded = true
      wake()
    },
  }
}
