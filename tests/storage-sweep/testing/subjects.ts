import { join } from 'node:path'
import {
  connect,
  createReplica,
  type DirectoryReport,
  recoverReplica,
  restoreReplica,
} from '@quorate/cluster'
import { parseNodeOptions } from '@quorate/cluster/config/node-options'
import { ClusterNode } from '@quorate/cluster/node/cluster-node'
import { writeBackupFile } from '@quorate/cluster/recovery/backup-files'
import { writeNewCluster } from '@quorate/cluster/service/new-cluster'
import { readRestoreSource } from '@quorate/cluster/service/restore-source'
import { backupOfStopped, readSurvivor } from '@quorate/cluster/service/stopped-nodes'
import { Job } from '@quorate/jobs/job'
import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from 'quorate/protocols'

/** Where a member runs. */
interface MemberOptions {
  readonly directory: string
  /** The peer ports of all members. */
  readonly ports: readonly number[]
  readonly self: number
  readonly clientPort: number
  /** How long a read or a write may take. */
  readonly timeoutMs: number
}

export interface Served {
  /** In the order in which they were applied. */
  readonly writes: readonly string[]
  readonly revision: number
}

export interface Member {
  write(name: string): Promise<void>
  /** A linearizable read. */
  read(): Promise<Served>
  backUp(file: string): Promise<void>
  close(): Promise<void>
}

/** What a recovery tells its user. */
export interface Report {
  readonly namesDamage: boolean
  readonly admitsLoss: boolean
}

/** The store or the replicas, through the code that users run. A recovery or a restore makes a cluster of one. */
export interface Subject {
  start(options: MemberOptions): Promise<Member>
  recover(directories: readonly string[], target: string): Promise<Report>
  restore(file: string, target: string): Promise<void>
  /** Backs up a stopped member, if that is possible. */
  backUp?(directory: string, file: string): Promise<void>
  /** The data directory in the target of a recovery or a restore. */
  directoryIn(target: string): string
}

/** Short timeouts, and a snapshot after every few entries. */
const parameters = {
  raft: {
    electionTimeoutMs: 150,
    electionSpreadMs: 150,
    heartbeatMs: 25,
    snapshotEntries: 12,
    trailingEntries: 3,
  },
  'multi-paxos': {
    leaderTimeoutMs: 150,
    leaderSpreadMs: 150,
    heartbeatMs: 25,
    catchUpMs: 50,
    snapshotSlots: 12,
    trailingSlots: 3,
  },
}

// The only member of a new cluster waits two seconds for a dial from another cluster, which would be most of a case.
const startAfterWait = ClusterNode.start.bind(ClusterNode)
ClusterNode.start = async (options, events) => {
  const node = await startAfterWait(options, events)
  if (options.addresses.length === 1 && options.protocol.name === 'raft')
    node.host.setTimer('election', 0)
  return node
}

const hasDamage = ({ damage }: DirectoryReport) => damage.length > 0
const addressOf = (port: number) => `127.0.0.1:${port}`

/** @param layout whether a recovery writes one node's directory, or a folder for `quorate up` */
export function store(name: keyof typeof parameters, layout: 'directory' | 'folder'): Subject {
  const protocol = protocolNamed(name) as Protocol
  const id = layout === 'directory' ? 0 : undefined
  const newCluster = { protocol, nodes: 1, id, cluster: '', bumpRevision: 'auto' } as const
  return {
    start: (options) => startNode(name, options),
    async recover(directories, data) {
      const {
        store,
        sessions,
        directories: reports,
        mayHaveLostWrites,
      } = await readSurvivor(directories)
      await writeNewCluster({ ...newCluster, data, sessions, snapshot: store.pieces() })
      return { namesDamage: reports.some(hasDamage), admitsLoss: mayHaveLostWrites }
    },
    async restore(file, data) {
      const { snapshot } = await readRestoreSource(file, {}, new Job())
      await writeNewCluster({ ...newCluster, data, snapshot })
    },
    async backUp(directory, file) {
      await writeBackupFile(file, (await backupOfStopped(directory)).chunks, { isChosenCopy: true })
    },
    directoryIn: (target) => (layout === 'directory' ? target : join(target, 'node-0')),
  }
}

async function startNode(
  protocol: keyof typeof parameters,
  options: MemberOptions,
): Promise<Member> {
  const { directory, ports, self, clientPort, timeoutMs } = options
  const flags = Object.entries({
    protocol,
    id: self,
    nodes: ports.map(addressOf).join(),
    data: directory,
    'client-port': clientPort,
    'checkpoint-bytes': 1500,
  }).map(([flag, value]) => `--${flag}=${value}`)
  const settings = Object.entries(parameters[protocol]).map(([name, n]) => `--param=${name}=${n}`)
  let failure: Error | undefined
  const node = await ClusterNode.start(parseNodeOptions([...flags, ...settings]), {
    failed: (error) => {
      failure = error
      void node.stop()
    },
  })
  const client = connect({ endpoints: [addressOf(clientPort)], timeoutMs })
  return {
    write: async (name) => void (await client.put(name, '')),
    async read() {
      const { entries, revision } = await client
        .list('')
        .catch((error) => Promise.reject(failure ?? error))
      const inOrder = entries.toSorted((left, right) => left.createRevision - right.createRevision)
      return { writes: inOrder.map(({ key }) => key), revision }
    },
    backUp: async (file) => void (await writeBackupFile(file, client.backupFile())),
    async close() {
      await client.close()
      await node.stop()
    },
  }
}

const machine = {
  state: { writes: [] as string[] },
  commands: {
    // Replicas have no option for the length of a segment. Long commands fill one within a short history.
    append: (state: { writes: string[] }, name: string, _padding: string) =>
      state.writes.push(name),
  },
}

/** @param paddingBytes what each command carries besides its name */
export function replicas(paddingBytes: number): Subject {
  return {
    async start({ directory, ports, self, timeoutMs }) {
      const replica = await createReplica({
        machine,
        members: ports.map(addressOf),
        self,
        directory,
        parameters: parameters.raft,
        timeoutMs,
        onEvent() {},
        // The calls that follow fail too.
        onFailure() {},
      })
      return {
        write: async (name) => void (await replica.run.append(name, 'x'.repeat(paddingBytes))),
        async read() {
          const writes = await replica.read((state) => [...state.writes])
          return { writes, revision: (await replica.list('')).revision }
        },
        backUp: async (file) => void (await replica.backup(file)),
        close: () => replica.close(),
      }
    },
    async recover([from = '', ...others], directory) {
      const { directories, mayHaveLostWrites } = await recoverReplica({
        from,
        others,
        directory,
        machine,
      })
      return { namesDamage: directories.some(hasDamage), admitsLoss: mayHaveLostWrites }
    },
    restore: (from, directory) => restoreReplica({ from, directory, machine }),
    directoryIn: (target) => target,
  }
}
