import { closeSync, openSync } from 'node:fs'
import { durationText } from '@quorate/primitives/quantity'
import { Random } from '@quorate/protocol-api'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'
import { NodeStartError } from '../index.ts'
import { Bursts } from './bursts.ts'
import { ChaosCluster, type ChaosClusterOptions } from './chaos-cluster.ts'
import { faultDeck } from './fault-deck.ts'
import { type FaultKind, faults } from './faults.ts'
import { LeasesAndCompactions } from './leases-and-compactions.ts'
import type { Round } from './round.ts'
import { readComparisons, type StoreComparisons } from './store-comparisons.ts'
import { clientProfiles, outcomeOf, type RequestCounts, Workload } from './workload.ts'

export interface ChaosOptions extends ChaosClusterOptions {
  readonly historyPath: string
  readonly seed: number
  readonly kinds: readonly FaultKind[]
  /** The number of busy clients that use all nodes. */
  readonly clients: number
  /** No fault begins after this time, or after this many rounds. */
  readonly durationMs: number
  readonly rounds: number
  readonly signal: AbortSignal
  readonly onFault: (fault: InjectedFault) => void
}

export type InjectedFault = {
  readonly seconds: number
  readonly kind: FaultKind
  readonly text: string
}

/** The outcome of a run, apart from its history. */
export interface ChaosResult {
  readonly faults: InjectedFault[]
  /** The requests of the clients that use all nodes. */
  readonly requests: RequestCounts
  /** The requests of the clients that are pinned to one node, and so share its faults. */
  readonly pinnedRequests: RequestCounts
  readonly acknowledged: readonly string[]
  /** The acknowledged keys that some node lacks; absent if they could not be read. */
  lost?: string[]
  /** Absent without a burst. `applied` and `repeated` are absent if the keys could not be read back. */
  bursts?: { readonly writes: number; readonly applied?: number; readonly repeated?: string[] }
  /** Absent for a single node, and for a Byzantine cluster. */
  stores?: StoreComparisons & { readonly leases: number; readonly compactions: number }
  /** Why a node ended by itself, or did not start again. */
  nodeFailure?: string | undefined
}

/** How long the cluster has to serve again after a fault. */
const recoveryMs = 60_000
const requestMs = 15_000
const pinnedRequestMs = 1_000
/** How long a fault waits for the healthy nodes to make progress. There may be too few of them. */
const divergenceMs = 5_000

/**
 * Starts a cluster, puts it under load and faults, verifies every acknowledged write, and stops it.
 * @throws NodeStartError if it does not start at all
 */
export async function runChaos(options: ChaosOptions): Promise<ChaosResult> {
  const historyFile = openSync(options.historyPath, 'wx')
  let cluster: ChaosCluster | undefined
  try {
    cluster = await ChaosCluster.start(options)
    return await new ChaosRun(options, cluster, new Workload(historyFile)).complete()
  } finally {
    await cluster?.stop()
    closeSync(historyFile)
  }
}

class ChaosRun {
  readonly #options: ChaosOptions
  readonly #cluster: ChaosCluster
  readonly #workload: Workload
  readonly #bursts: Bursts
  readonly #random: Random
  readonly #leases: LeasesAndCompactions
  readonly #result: ChaosResult
  readonly #startedMs = performance.now()

  constructor(options: ChaosOptions, cluster: ChaosCluster, workload: Workload) {
    this.#options = options
    this.#cluster = cluster
    this.#workload = workload
    this.#bursts = new Bursts(cluster)
    this.#random = new Random(options.seed)
    this.#leases = new LeasesAndCompactions(
      cluster.processes.endpoints,
      this.#random.split('leases'),
    )
    this.#result = {
      faults: [],
      requests: { done: 0, refused: 0, unknown: 0 },
      pinnedRequests: { done: 0, refused: 0, unknown: 0 },
      acknowledged: workload.acknowledged,
    }
  }

  async complete(): Promise<ChaosResult> {
    const { signal } = this.#options
    const parts = [...this.#startClients(), this.#injectFaults()].map((part) =>
      part.finally(() => this.#workload.end()),
    )
    // No part may outlive the cluster, even if another part has failed.
    await Promise.allSettled(parts)
    await Promise.all(parts)
    if (this.#bursts.writes > 0) this.#result.bursts = { writes: this.#bursts.writes }
    if (!signal.aborted && !this.#hasNodeFailed()) await this.#readBack()
    const { servesEtcd, nodes, processes } = this.#cluster
    if (servesEtcd && nodes.length > 1)
      this.#result.stores = { ...(await readComparisons(processes)), ...this.#leases.counts }
    // Ctrl-C in a terminal also ends the nodes, which does not count as a node failure.
    if (signal.aborted) this.#result.nodeFailure = undefined
    return this.#result
  }

  #startClients(): Promise<void>[] {
    const [cluster, workload, random] = [this.#cluster, this.#workload, this.#random]
    const { requests, pinnedRequests } = this.#result
    return [
      ...(['reading', 'occasional'] as const).flatMap((profile) =>
        cluster
          .pinnedClients(pinnedRequestMs)
          .map((client, node) =>
            workload.contend(
              client,
              random.split(`${profile} ${node}`),
              clientProfiles[profile],
              pinnedRequests,
            ),
          ),
      ),
      ...Array.from({ length: this.#options.clients }, (_, client) =>
        workload.contend(
          cluster.client(requestMs),
          random.split(`client ${client}`),
          clientProfiles.busy,
          requests,
        ),
      ),
      workload.accumulate(cluster.client(requestMs), random.split('new keys'), requests),
      ...(cluster.servesEtcd ? [this.#leases.run(() => workload.isOver)] : []),
    ]
  }

  async #injectFaults(): Promise<void> {
    const { kinds, rounds, durationMs } = this.#options
    const random = this.#random.split('faults')
    const deck = faultDeck(kinds, random)
    for (let round = 0; await this.#servesAgain(); round++) {
      if (round === rounds || performance.now() - this.#startedMs > durationMs) return
      const chosen = new Set([deck.next().value])
      // A repair needs the other nodes, and a recovery needs to know the leader.
      const needsPeers = (['bit-rot', 'disk-loss', 'lost-majority'] as const).some((kind) =>
        chosen.has(kind),
      )
      const mayCut = kinds.includes('cut') && !needsPeers
      if (mayCut && random.bernoulli(0.4)) chosen.add('cut')
      const leader = await this.#cluster.leader()
      await Promise.all(
        [...chosen].map((kind) => this.#inject(kind, leader, random.split(`${round} ${kind}`))),
      )
    }
  }

  async #inject(kind: FaultKind, leader: number | undefined, random: Random): Promise<void> {
    const anyNode = random.pick(this.#cluster.nodes)
    const round: Round = {
      cluster: this.#cluster,
      bursts: this.#bursts,
      victim: random.bernoulli(0.7) ? (leader ?? anyNode) : anyNode,
      random,
      note: (text) => {
        const fault = {
          seconds: Math.round(performance.now() - this.#startedMs) / 1_000,
          kind,
          text,
        }
        this.#result.faults.push(fault)
        this.#workload.recordFault(kind, text)
        this.#options.onFault(fault)
      },
      waitForFaultDuration: async () => {
        await sleepUnlessAborted(random.uniform(200, 2_000), this.#options.signal)
        await this.#acknowledgesMore(divergenceMs)
      },
      until: async (isDone, failure) => {
        const { signal } = this.#options
        const deadlineMs = performance.now() + recoveryMs
        while (!signal.aborted && !(await isDone())) {
          if (performance.now() > deadlineMs) throw new NodeStartError(failure)
          await sleepUnlessAborted(100, signal)
        }
      },
    }
    try {
      await faults[kind](round)
    } catch (error) {
      if (!(error instanceof NodeStartError)) throw error
      this.#result.nodeFailure ??= error.message
    }
  }

  async #servesAgain(): Promise<boolean> {
    const serves = await this.#acknowledgesMore(recoveryMs, () => this.#hasNodeFailed())
    if (!this.#hasNodeFailed() && !serves)
      this.#result.nodeFailure = `all nodes ran for ${durationText(recoveryMs)} without a fault, and did not serve`
    return this.#result.nodeFailure === undefined
  }

  /** Waits for ten more acknowledged writes: something for a fault to lose, or for its victim to miss. */
  async #acknowledgesMore(timeoutMs: number, isHopeless = () => false): Promise<boolean> {
    const { signal } = this.#options
    const { acknowledged } = this.#workload
    const goal = acknowledged.length + 10
    const deadlineMs = performance.now() + timeoutMs
    while (!signal.aborted && performance.now() < deadlineMs && !isHopeless()) {
      if (acknowledged.length >= goal) return true
      await sleepUnlessAborted(20, signal)
    }
    return false
  }

  /** For the time between faults, when every node must run. */
  #hasNodeFailed(): boolean {
    this.#result.nodeFailure ??= this.#cluster.unexpectedExit()
    return this.#result.nodeFailure !== undefined
  }

  async #readBack(): Promise<void> {
    const clients = [this.#cluster.client(recoveryMs), ...this.#cluster.pinnedClients(recoveryMs)]
    await Promise.all(clients.map((client) => this.#workload.missingAt(client))).then((missing) => {
      this.#result.lost = [...new Set(missing.flat())]
    }, outcomeOf)
    const { bursts } = this.#result
    if (bursts === undefined) return
    await this.#bursts.readBack(this.#cluster.client(recoveryMs)).then((found) => {
      this.#result.bursts = { ...bursts, ...found }
    }, outcomeOf)
  }
}
