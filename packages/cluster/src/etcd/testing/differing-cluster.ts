import { freePorts } from '@quorate/operating-system/free-ports'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect } from 'vitest'
import type { NodeOptions } from '../../config/node-options.ts'
import type { ClusterNode } from '../../node/cluster-node.ts'
import { LocalNodes } from '../../testing/local-nodes.ts'
import type { EtcdService } from '../etcd-service.ts'
import { eventually } from './eventually.ts'
import { http, post } from './http-client.ts'

/** A store with a bug: it applies a command that mentions `lost` as an empty one. */
class ForgetfulStore extends EtcdStore {
  override apply(command: Uint8Array): Uint8Array {
    return super.apply(Buffer.from(command).includes('lost') ? new Uint8Array() : command)
  }
}

/** A member that lags gets entries, and not a snapshot, which would hide or spread a difference. */
const longTrailingLog = { raft: 'trailingEntries=1000', 'multi-paxos': 'trailingSlots=1000' }

export const withoutChecks = { corruptionChecks: { atStart: false, intervalMs: 0 } }

/** Nodes in this process that serve HTTP, and whose stores a test can make differ. */
export async function prepareCluster(protocol: 'raft' | 'multi-paxos' = 'raft', members = 3) {
  const nodes = await LocalNodes.prepare(protocol, members)
  const ports = await freePorts(members + 1)
  const url = (index: number) => `http://127.0.0.1:${ports[index]}`
  const started = new Map<number, ClusterNode>()
  const start = async (index: number, overrides: Partial<NodeOptions> = {}, flags = '') => {
    started.set(
      index,
      await nodes.start(
        index,
        `--client-port ${ports[index]} --param ${longTrailingLog[protocol]} ${flags}`,
        overrides,
      ),
    )
  }
  const service = (index: number) => nodes.at(index).clientSide.etcd as EtcdService
  const alarms = async (index: number): Promise<{ memberID?: string; alarm: string }[]> => {
    const response = await post(url(index), 'maintenance/alarm')
    expect(response).toHaveProperty('header')
    return response.alarms ?? []
  }
  return {
    nodes,
    port: (index: number) => ports[index] as number,
    url,
    start,
    service,
    alarms,
    get: (index: number, key: string) => http('GET', `${url(index)}/kv/${key}`),
    put: (index: number, key: string) => http('PUT', `${url(index)}/kv/${key}`, key),
    /** Waits until a member has failed and has released its directory, and returns its message. */
    async failureOf(index: number) {
      await eventually(() => expect(nodes.failures.get(index)).toBeDefined())
      await started.get(index)?.stop()
      return nodes.failures.get(index)
    },
    /** What `etcdctl alarm disarm` does. */
    async disarm(index: number) {
      for (const alarm of await alarms(index))
        await post(url(index), 'maintenance/alarm', { ...alarm, action: 'DEACTIVATE' })
    },
    /** Leaves all members running without checks. The snapshot of member `bad` lacks the key `lost`. */
    async diverge(bad: number) {
      for (let index = 0; index < members; index += 1)
        await start(index, {
          ...withoutChecks,
          ...(index === bad && { application: new ForgetfulStore() }),
        })
      await nodes.write({ kind: 'put', key: 'lost', value: 'lost' })
      const { appliedIndex } = nodes.at(await nodes.leader()).host.status
      await eventually(async () => {
        await nodes.fill('k', 1)
        const { protocol, node } = nodes.at(bad).host
        expect(protocol.storedLogOf?.(node).snapshotIndex).toBeGreaterThan(appliedIndex)
      })
    },
  }
}
