/**
 * Undocumented exports of earlier releases. They stay importable, but nothing may be added.
 * @internal
 */

export { ClusterClient, type ClusterClientOptions } from './client/legacy/cluster-client.ts'
export {
  type NodeOptions,
  NodeOptionsError,
  nodeUsage,
  parseNodeOptions,
} from './config/node-options.ts'
export { readPasswordFile } from './config/password-file.ts'
export { readTlsFiles } from './config/tls-flags.ts'
export { ProcessHost } from './host/process-host.ts'
export type { Network, ProcessHostOptions } from './host/process-host-options.ts'
export { NotAMemberError } from './members/member-identity.ts'
export { type Membership, MembershipError } from './members/membership.ts'
export { Miner, type MinerOptions } from './mining/miner.ts'
export {
  type Address,
  addressText,
  isLoopback,
  type Listener,
  parseAddress,
  urlOf,
} from './network/address.ts'
export {
  ensureNodeKey,
  type NodeKeys,
  NodeKeysError,
  readNodeKeys,
  writePublicKeys,
} from './network/node-keys.ts'
export type { NodeTls } from './network/tls.ts'
export { Transport, type TransportEvent, type TransportOptions } from './network/transport.ts'
export { ClusterNode, type NodeEvents } from './node/cluster-node.ts'
export { type InitialMembers, type NamedMember, numberMembers } from './node/etcd-bootstrap.ts'
export {
  assignSeededDirectory,
  type SeedOptions,
  seedDataDirectory,
} from './node/seed-directory.ts'
export { recoveryRevisionBump } from './recovery/new-revision.ts'
export { StoppedNode } from './recovery/stopped-node.ts'
export { freePorts } from './runtime/free-ports.ts'
export { ClientPort, type ClientPortOptions } from './server/client-port.ts'
export { defaultQuotaBytes, maxSafeQuotaBytes } from './server/client-services.ts'
export {
  BackupFormatError,
  backupFile,
  isBackup,
  readBackup,
  readBackupHeader,
} from './storage/backup-file.ts'
export { DirectoryInUseError, DirectoryLock } from './storage/directory-lock.ts'
export { Disk, DiskFile } from './storage/disk.ts'
export { DataLossError, LogDamageError } from './storage/log-format.ts'
export type { StorageEvent } from './storage/snapshot-files.ts'
export { WriteAheadLog, type WriteAheadLogOptions } from './storage/write-ahead-log.ts'
export { ensureClientKey } from './wire/client-keys.ts'
export { etcdVersion } from './wire/etcd-api.ts'
