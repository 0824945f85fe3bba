import { rmSync } from 'node:fs'
import { recoveryRevisionBump } from '@quorate/cluster'
import type { NodeId, Protocol, Random } from '@quorate/core/model'
import { writeNewCluster } from '../service/new-cluster.ts'
import { readSurvivor } from '../service/stopped-nodes.ts'
import { flipBit } from './bit-rot.ts'
import type { ChaosCluster } from './chaos-cluster.ts'

/** The context of one injected fault. */
export interface Round {
  readonly cluster: ChaosCluster
  readonly victim: NodeId
  readonly random: Random
  /** Writes the fault into the history. */
  readonly note: (text: string) => void
  /** Waits for as long as the fault lasts. */
  readonly last: () => Promise<void>
  /** Waits until the cluster has done something by itself. If it does not, the run fails with this text. */
  readonly until: (isDone: () => boolean | Promise<boolean>, failure: string) => Promise<void>
}

/** The faults to inject. Each one also heals, so that all nodes are running afterwards. */
export const faults = {
  async kill({ cluster: { processes }, victim, note, last }) {
    note(`node ${victim} is killed`)
    await processes.kill(victim)
    await last()
    await processes.startNode(victim)
  },

  async 'kill-all'({ cluster: { processes, nodes }, note }) {
    note('all nodes are killed')
    await Promise.all(nodes.map((node) => processes.kill(node)))
    await Promise.all(nodes.map((node) => processes.startNode(node)))
  },

  async restart({ cluster: { processes, nodes }, note }) {
    note('the nodes are restarted one by one')
    for (const node of nodes) {
      await processes.stopNode(node)
      await processes.startNode(node)
    }
  },

  async pause({ cluster: { processes }, victim, note, last }) {
    note(`node ${victim} is paused`)
    processes.signal(victim, 'SIGSTOP')
    await last()
    processes.signal(victim, 'SIGCONT')
  },

  async cut({ cluster, victim, random, note, last }) {
    const others = random.shuffle(cluster.nodes.filter((node) => node !== victim))
    const side = [victim, ...others.slice(0, Math.floor((random.next() * others.length) / 2))]
    const isOneWay = random.bernoulli(0.25)
    note(`nothing ${isOneWay ? 'reaches' : 'reaches or leaves'} node ${side.join(' and ')}`)
    cluster.cut(
      (from, to) => side.includes(from) !== side.includes(to) && (side.includes(to) || !isOneWay),
    )
    await last()
    cluster.heal()
  },

  async 'full-disk'({ cluster, victim, note, last }) {
    note(`the disk of node ${victim} is full`)
    cluster.command(victim, { kind: 'fill' })
    await last()
    await cluster.processes.restart(victim)
  },

  async 'torn-write'({ cluster, victim, random, note, last }) {
    note(`node ${victim} loses power in the middle of a write`)
    cluster.command(victim, { kind: 'tear', share: random.next() })
    await last()
    await cluster.processes.restart(victim)
  },

  async clock({ cluster, victim, random, note, last }) {
    const offsetSeconds = random.pick([-1, 1]) * random.pick([1, 10, 3_600])
    note(`the clock of node ${victim} jumps by ${offsetSeconds} s`)
    cluster.command(victim, { kind: 'clock', offsetSeconds })
    await last()
    cluster.command(victim, { kind: 'clock', offsetSeconds: 0 })
  },

  async 'bit-rot'({ cluster, victim, random, note, until }) {
    const { processes, nodes, protocol } = cluster
    // A stopped node can only be repaired by its peers, which must be a majority and able to change members.
    const isStopped =
      protocol.membershipOf !== undefined && nodes.length >= 3 && random.bernoulli(0.5)
    if (isStopped) await processes.stopNode(victim)
    const { name, isRepaired } = flipBit(processes.directoryOf(victim), random)
    note(
      `a bit flips in the file ${name} of node ${victim}${isStopped ? ', which is stopped' : ''}`,
    )
    if (!isStopped) await until(isRepaired, `node ${victim} did not repair its file ${name}`)
    await processes.restart(victim)
    if (!isStopped) return
    const client = cluster.client(1_000)
    const allVote = async () => {
      const members = await client.members().catch(() => [])
      return members.filter(({ isLearner }) => !isLearner).length === nodes.length
    }
    const own = cluster.client(1_000, [victim])
    const serves = () =>
      own.get('a').then(
        () => true,
        () => false,
      )
    await until(
      async () => (await serves()) && (await allVote()),
      `node ${victim} did not become a voter again`,
    )
  },

  async 'lost-majority'({ cluster, victim, note }) {
    const { processes, nodes, protocol } = cluster
    note('all nodes but one lose their disks, and the cluster is recovered from that one')
    const kept = (await cluster.leader()) ?? victim
    await Promise.all(nodes.filter((node) => node !== kept).map((node) => processes.kill(node)))
    await processes.stopNode(kept)
    // A survivor that lags would lose acknowledged writes, as `quorate recover` warns. So the one that survives
    // is the most up-to-date node, which is nearly always the leader.
    const { store, sessions } = await readSurvivor(nodes.map((node) => processes.directoryOf(node)))
    for (const id of nodes) {
      const data = processes.directoryOf(id)
      rmSync(data, { recursive: true })
      const from = { snapshot: store.pieces(), sessions, bumpRevision: recoveryRevisionBump }
      await writeNewCluster({ data, protocol, nodes: nodes.length, id, cluster: '', ...from })
    }
    await Promise.all(nodes.map((node) => processes.startNode(node)))
  },
} satisfies Record<string, (round: Round) => Promise<void>>

export type FaultKind = keyof typeof faults

/** Windows has no signals that pause a process or stop it cleanly. */
export const faultKinds = (Object.keys(faults) as FaultKind[]).filter(
  (kind) => process.platform !== 'win32' || (kind !== 'pause' && kind !== 'restart'),
)

/** The faults after which a cluster of this protocol can serve again. */
export function faultKindsOf(protocol: Protocol): FaultKind[] {
  return faultKinds.filter((kind) => kind !== 'lost-majority' || protocol.storedLogOf !== undefined)
}
