import {
  bigInt64,
  bytes,
  enumeration,
  event,
  flag,
  header,
  int64,
  list,
  type MessageOf,
  message,
  nested,
  text,
} from '@quorate/state-machines/etcd'

/** The messages of etcd's v3 API that the store itself does not use. Field names and numbers are etcd's. */

export const empty = message({})

/** A response that has only a header. Prepending its bytes to another response sets that response's header. */
export const headerOnly = message({ header })

const watchCreateRequest = message({
  key: bytes(1),
  rangeEnd: bytes(2),
  startRevision: int64(3),
  progressNotify: flag(4),
  filters: list(enumeration(5, ['NOPUT', 'NODELETE'])),
  prevKv: flag(6),
  watchId: int64(7),
  fragment: flag(8),
})
export type WatchCreateRequest = MessageOf<typeof watchCreateRequest>

export const watchRequest = message({
  createRequest: nested(1, watchCreateRequest),
  cancelRequest: nested(2, message({ watchId: int64(1) })),
  progressRequest: nested(3, message({})),
})

export const watchResponse = message({
  header,
  watchId: int64(2),
  created: flag(3),
  canceled: flag(4),
  compactRevision: int64(5),
  cancelReason: text(6),
  fragment: flag(7),
  events: list(nested(11, event)),
})
export type WatchResponse = MessageOf<typeof watchResponse>

export const leaseKeepAliveRequest = message({ ID: bigInt64(1) })
export const leaseKeepAliveResponse = message({ header, ID: bigInt64(2), TTL: int64(3) })
export const leaseTimeToLiveRequest = message({ ID: bigInt64(1), keys: flag(2) })
export const leaseTimeToLiveResponse = message({
  header,
  ID: bigInt64(2),
  TTL: int64(3),
  grantedTTL: int64(4),
  keys: list(bytes(5)),
})
export const leaseLeasesResponse = message({
  header,
  leases: list(nested(2, message({ ID: bigInt64(1) }))),
})

const member = message({
  ID: bigInt64(1),
  name: text(2),
  peerURLs: list(text(3)),
  clientURLs: list(text(4)),
  isLearner: flag(5),
})
export type Member = MessageOf<typeof member>
export const memberListResponse = message({ header, members: list(nested(2, member)) })

export const statusResponse = message({
  header,
  version: text(2),
  dbSize: int64(3),
  leader: bigInt64(4),
  raftIndex: int64(5),
  raftTerm: int64(6),
  raftAppliedIndex: int64(7),
  errors: list(text(8)),
  dbSizeInUse: int64(9),
  isLearner: flag(10),
  storageVersion: text(11),
  dbSizeQuota: int64(12),
  downgradeInfo: nested(13, message({ enabled: flag(1), targetVersion: text(2) })),
  /** Not a field of etcd's, so its number is far above etcd's own. Empty unless the protocol declares roles. */
  nodeName: text(1_001),
})

export const moveLeaderRequest = message({ targetID: bigInt64(1) })
export const memberAddRequest = message({ peerURLs: list(text(1)), isLearner: flag(2) })
export const memberAddResponse = message({
  header,
  member: nested(2, member),
  members: list(nested(3, member)),
})
/** For removing, promoting and updating. */
export const memberRequest = message({ ID: bigInt64(1), peerURLs: list(text(2)) })

/** `asFile` is our own field. With it, the client library gets a backup file, as etcd's clients always do. */
export const snapshotRequest = message({ asFile: flag(100) })
export const snapshotResponse = message({
  header,
  remainingBytes: int64(2),
  blob: bytes(3),
  version: text(4),
})

export const authenticateRequest = message({ name: text(1), password: text(2) })
export const authenticateResponse = message({ header, token: text(2) })

/** The etcd version that a node reports. Clients use it to detect features. */
export const etcdVersion = '3.6.18'
/** The cluster and storage versions that go with it. etcd reports them without a patch level. */
export const etcdClusterVersion = '3.6.0'

/** The gRPC paths of the methods that the client library calls. */
export const methods = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  delete: '/etcdserverpb.KV/DeleteRange',
  transaction: '/etcdserverpb.KV/Txn',
  compact: '/etcdserverpb.KV/Compact',
  watch: '/etcdserverpb.Watch/Watch',
  /** Our own method. Its header has a revision up to which all watches of the connection have been sent their events. */
  watchProgress: '/quorate.Watch/Progress',
  leaseGrant: '/etcdserverpb.Lease/LeaseGrant',
  leaseRevoke: '/etcdserverpb.Lease/LeaseRevoke',
  leaseKeepAlive: '/etcdserverpb.Lease/LeaseKeepAlive',
  memberList: '/etcdserverpb.Cluster/MemberList',
  /** Our own method, for anybody. It lists only the member that answers, with only its peer URL. */
  ownPeerUrl: '/quorate.Cluster/OwnPeerUrl',
  memberAdd: '/etcdserverpb.Cluster/MemberAdd',
  memberPromote: '/etcdserverpb.Cluster/MemberPromote',
  memberRemove: '/etcdserverpb.Cluster/MemberRemove',
  memberUpdate: '/etcdserverpb.Cluster/MemberUpdate',
  status: '/etcdserverpb.Maintenance/Status',
  moveLeader: '/etcdserverpb.Maintenance/MoveLeader',
  snapshot: '/etcdserverpb.Maintenance/Snapshot',
  authenticate: '/etcdserverpb.Auth/Authenticate',
} as const
