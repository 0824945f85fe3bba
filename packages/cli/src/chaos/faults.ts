import type { NodeId, Random } from '@quorate/core/model'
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
} satisfies Record<string, (round: Round) => Promise<void>>

export type FaultKind = keyof typeof faults

/** Windows has no signals that pause a process or stop it cleanly. */
export const faultKinds = (Object.keys(faults) as FaultKind[]).filter(
  (kind) => process.platform !== 'win32' || (kind !== 'pause' && kind !== 'restart'),
)
