import { crc32 } from 'node:zlib'
import {
  alarmActions,
  alarmNames,
  alarmRequest,
  alarmResponse,
  calls,
  enumeration,
  header,
  int64,
  keyValue,
  message,
  refusal,
  text,
} from '@quorate/state-machines/etcd'
import {
  empty,
  etcdClusterVersion,
  etcdVersion,
  headerOnly,
  moveLeaderRequest,
  statusResponse,
} from '../../wire/etcd-api.ts'
import { CallError, codes, failures } from '../../wire/method.ts'
import type { Authenticator } from '../authenticator.ts'
import type { Backend } from '../backend.ts'
import { type Call, type Handlers, unary } from '../handler.ts'
import { clearCompacted } from '../quota.ts'

const hashRequest = message({ revision: int64(1) })
const hashResponse = message({
  header,
  hash: int64(2),
  compactRevision: int64(3),
  hashRevision: int64(4),
})
const downgradeRequest = message({
  action: enumeration(1, ['VALIDATE', 'ENABLE', 'CANCEL']),
  version: text(2),
})
const cancelDowngrade = 2

export function maintenanceHandlers(backend: Backend, authenticator: Authenticator): Handlers {
  const { store } = backend
  const hashing = unary('root', hashRequest, hashResponse, ({ revision }, call) =>
    hashOf(backend, call, revision || store.revision),
  )
  return {
    '/etcdserverpb.Maintenance/Status': unary(
      'anybody',
      empty,
      statusResponse,
      async (_, { caller }) => {
        await backend.replayed()
        // The library finds the leader before it logs in. It learns no address, and little that `/metrics` lacks.
        if (!caller.isLibrary) await authenticator.demandCredentials(caller)
        return statusOf(backend)
      },
    ),
    '/etcdserverpb.Maintenance/Alarm': unary(
      'users',
      alarmRequest,
      alarmResponse,
      (decoded, call, request) =>
        decoded.action === alarmActions.get
          ? backend.read(call, () => ({
              header: backend.header(),
              alarms: store.alarms.answer(decoded),
            }))
          : backend.write(call, calls.alarm, request),
    ),
    '/etcdserverpb.Maintenance/Defragment': unary('root', empty, headerOnly, async () => {
      await clearCompacted(store)
      return { header: backend.header() }
    }),
    '/etcdserverpb.Maintenance/Hash': hashing,
    '/etcdserverpb.Maintenance/HashKV': hashing,
    '/etcdserverpb.Maintenance/Downgrade': unary(
      'root',
      downgradeRequest,
      headerOnly,
      ({ action }) => {
        throw new CallError(
          codes.failedPrecondition,
          action === cancelDowngrade
            ? 'etcdserver: no inflight downgrade job'
            : 'this is Quorate, which has no older etcd version to downgrade to',
        )
      },
    ),
    '/etcdserverpb.Maintenance/MoveLeader': unary(
      'root',
      moveLeaderRequest,
      headerOnly,
      ({ targetID }) => moveLeader(backend, targetID),
    ),
  }
}

function statusOf(backend: Backend) {
  const {
    store,
    nodeStatus,
    options: { members, host, quotaBytes },
  } = backend
  const { leader, appliedIndex, term } = nodeStatus
  const alarms = store.alarms.raised.map(
    ({ memberID, alarm }) => `memberID:${memberID} alarm:${alarmNames[alarm]} `,
  )
  return {
    header: backend.header(),
    version: etcdVersion,
    dbSize: store.sizeBytes,
    dbSizeInUse: store.sizeBytes,
    dbSizeQuota: Math.floor(quotaBytes),
    storageVersion: etcdClusterVersion,
    downgradeInfo: { enabled: false, targetVersion: '' },
    leader: leader === undefined ? 0n : members.idOf(leader),
    raftIndex: appliedIndex,
    raftAppliedIndex: appliedIndex,
    raftTerm: term,
    nodeName: host.nodeName,
    errors: leader === undefined ? [failures.noLeader().message, ...alarms] : alarms,
    isLearner: members.list().some(({ node, isLearner }) => node === host.self && isLearner),
  }
}

/** A checksum of the history up to a revision. Members with the same last compaction get the same checksum. */
async function hashOf(backend: Backend, { caller }: Call, revision: number) {
  const { history } = backend.store
  const about = {
    header: backend.header(),
    compactRevision: history.compacted,
    hashRevision: revision,
  }
  if (revision > history.revision) throw refusal('futureRevision')
  if (revision < history.compacted) throw refusal('compacted')
  let hash = 0
  for (const change of history.kept()) {
    if (change.modRevision > revision) break
    hash = await backend.scheduler.run(caller.connection, 'reads', () =>
      crc32(keyValue.encode(change), hash),
    )
  }
  return { ...about, hash }
}

async function moveLeader(backend: Backend, id: bigint) {
  const { protocol, members } = backend.options
  const refuse = (why: string) => new CallError(codes.failedPrecondition, why)
  if (protocol.requests.transfer === undefined)
    throw refuse(`${protocol.title} cannot hand its leadership over`)
  if (!backend.nodeStatus.isLeader) throw refuse('etcdserver: not leader')
  const target = members.list().find((member) => member.id === id && !member.isLearner)
  if (target === undefined) throw refuse('etcdserver: bad leader transferee')
  const outcome = await backend.proposer.proposeHere(protocol.requests.transfer(target.node))
  if (outcome.kind === 'refused') throw refuse(`the leader was not moved: ${outcome.reason}`)
  await backend.proposer.barrier()
  return { header: backend.header() }
}
