import { durationText, formatInteger } from '@quorate/primitives/quantity'
import {
  type Checker,
  microsPerMillisecond,
  microsPerSecond,
  type ParameterValues,
  Random,
} from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'
import { NodeStartError } from '../index.ts'
import { maxOutageMs, whyFinalityMayFail } from './chain-model.ts'
import { ChainOutputs, type NodeReversal } from './chain-outputs.ts'
import { ChainWorkload } from './chain-workload.ts'
import { ChaosCluster, outputsPathOf } from './chaos-cluster.ts'
import type { ChaosOptions, InjectedFault } from './chaos-run.ts'
import { exitKindIn } from './exit-kind.ts'
import { faultDeck } from './fault-deck.ts'
import { type ChainFaultKind, faults, isChainFault } from './faults.ts'
import { StateComparisons } from './state-comparisons.ts'
import type { RequestCounts } from './workload.ts'

export interface ChainChaosOptions extends Omit<ChaosOptions, 'historyPath'> {
  readonly parameters: ParameterValues
}

type FinalityChecker = Pick<Checker, 'property' | 'violation'> & { readonly examined: Examined }

export interface ChainChaosResult {
  readonly intervalMs: number
  readonly faults: InjectedFault[]
  /** The number of faults after which all nodes adopted the same new block. */
  readonly convergences: number
  /** How the chains differed when the time to converge had passed. */
  readonly divergence: string | undefined
  /** Why a node ended by itself, or did not start again. */
  readonly nodeFailure: string | undefined
  readonly isInterrupted: boolean
  /** The longest fault, including the restart of its nodes. */
  readonly maxFaultMs: number
  readonly height: number
  readonly finalisedHeight: number
  readonly finalityCheckers: readonly FinalityChecker[]
  readonly reversals: readonly NodeReversal[]
  /** Absent unless the chain has a state. */
  readonly states?: Pick<StateComparisons, 'count' | 'difference'> | undefined
  readonly requests: RequestCounts
  /** The transactions that a node reported as final, and how many of their blocks no node had in the end. */
  readonly finalTransactions: { readonly count: number; readonly undone: number }
}

/** How long a fault lasts, in block intervals. A partition often lets a minority of the miners finalise a block. */
const faultIntervals = { cut: [4, 40], other: [1, 8] } as const
/** The nodes have the longer of these times to converge after a fault. */
const recovery = { minMs: 60_000, intervals: 100 }
const pollMs = 50

/**
 * Starts the nodes of a chain, puts them under load and faults, waits after each fault until they converge, and stops
 * them.
 * @throws NodeStartError if they do not start at all
 */
export async function runChainChaos(options: ChainChaosOptions): Promise<ChainChaosResult> {
  const cluster = await ChaosCluster.start(options)
  let outputs: ChainOutputs | undefined
  try {
    outputs = new ChainOutputs(cluster.nodes.map((node) => outputsPathOf(options.directory, node)))
    return await new ChainRun(options, cluster, outputs).complete()
  } finally {
    await cluster.stop()
    outputs?.close()
  }
}

class ChainRun {
  readonly #options: ChainChaosOptions
  readonly #cluster: ChaosCluster
  readonly #outputs: ChainOutputs
  readonly #workload: ChainWorkload
  readonly #states: StateComparisons | undefined
  readonly #random: Random
  readonly #intervalMs: number
  readonly #startedMs = performance.now()
  readonly #faults: InjectedFault[] = []
  #convergences = 0
  #maxFaultMs = 0
  #divergence: string | undefined
  #nodeFailure: string | undefined

  constructor(options: ChainChaosOptions, cluster: ChaosCluster, outputs: ChainOutputs) {
    this.#options = options
    this.#cluster = cluster
    this.#outputs = outputs
    this.#workload = new ChainWorkload(options.protocol, cluster.nodes)
    this.#states =
      chainStateOf(options.protocol) &&
      new StateComparisons(cluster.client(recovery.minMs), cluster.processes.endpoints)
    this.#random = new Random(options.seed)
    this.#intervalMs = (blockIntervalOf(options) ?? microsPerSecond) / microsPerMillisecond
  }

  async complete(): Promise<ChainChaosResult> {
    const end = new AbortController()
    const parts = [...this.#startClients(end.signal), this.#injectFaults()].map((part) =>
      part.finally(() => end.abort()),
    )
    // No part may outlive the cluster, even if another part has failed.
    await Promise.allSettled(parts)
    await Promise.all(parts)
    const [outputs, { requests, finalBlocks }] = [this.#outputs, this.#workload]
    outputs.update()
    const isInterrupted = this.#options.signal.aborted
    const undone = finalBlocks.filter(({ id, height }) => !outputs.idsAt(height).includes(id))
    return {
      intervalMs: this.#intervalMs,
      faults: this.#faults,
      convergences: this.#convergences,
      divergence: this.#divergence,
      // Ctrl-C in a terminal also ends the nodes, which does not count as a node failure.
      nodeFailure: isInterrupted ? undefined : this.#nodeFailure,
      isInterrupted,
      maxFaultMs: this.#maxFaultMs,
      height: this.#greatestHeight,
      finalisedHeight: outputs.finalisedHeight,
      finalityCheckers: outputs.finalityCheckers,
      reversals: outputs.reversals,
      states: this.#states,
      requests,
      finalTransactions: { count: finalBlocks.length, undone: undone.length },
    }
  }

  get #greatestHeight(): number {
    return this.#outputs.heights.reduce((max, height) => Math.max(max, height), 0)
  }

  /** Each client uses one node, so that both sides of a partition get transactions. */
  #startClients(signal: AbortSignal): Promise<void>[] {
    const { protocol, clients, nodes } = this.#options
    if (protocol.requests.submit === undefined) return []
    return Array.from({ length: clients }, (_, client) =>
      this.#workload.keepSubmitting(this.#cluster.client(recovery.minMs, [client % nodes]), {
        index: client,
        maxThinkMs: this.#intervalMs,
        random: this.#random.split(`client ${client}`),
        signal,
      }),
    )
  }

  async #injectFaults(): Promise<void> {
    const { kinds, rounds, durationMs, protocol, parameters } = this.#options
    const random = this.#random.split('faults')
    const deck = faultDeck(kinds.filter(isChainFault), random)
    const mustKeepFinality = whyFinalityMayFail(protocol, parameters) === undefined
    for (let round = 0; await this.#converges(); round++) {
      this.#convergences = round
      if (this.#states?.difference !== undefined) return
      if (round === rounds || performance.now() - this.#startedMs > durationMs) return
      if (mustKeepFinality && this.#outputs.finalityCheckers.some(({ violation }) => violation))
        return
      const kind = deck.next().value
      await this.#inject(kind, random.split(`${round} ${kind}`))
    }
  }

  async #inject(kind: ChainFaultKind, random: Random): Promise<void> {
    const { protocol, parameters, durationMs, signal, onFault } = this.#options
    const [min, max] = faultIntervals[kind === 'cut' ? kind : 'other']
    // The other half of a declared outage is left for restarts and new connections.
    const limitMs = Math.min(durationMs, maxOutageMs(protocol, parameters) / 2)
    const faultMs = Math.min(random.uniform(min, max) * this.#intervalMs, limitMs)
    const beganMs = performance.now()
    try {
      await faults[kind]({
        cluster: this.#cluster,
        victim: random.pick(this.#cluster.nodes),
        random,
        note: (text) => {
          const fault = { seconds: Math.round(beganMs - this.#startedMs) / 1_000, kind, text }
          this.#faults.push(fault)
          onFault(fault)
        },
        waitForFaultDuration: () => sleepUnlessAborted(faultMs, signal),
      })
    } catch (error) {
      if (!(error instanceof NodeStartError)) throw error
      this.#nodeFailure = error.message
      const { nodes, processes } = this.#cluster
      const refused = nodes.find((node) => exitKindIn(processes.logOf(node)) === 'changed state')
      if (refused !== undefined) this.#states?.noteRefusedStart(refused)
    }
    this.#maxFaultMs = Math.max(this.#maxFaultMs, performance.now() - beganMs)
  }

  /**
   * Waits until all nodes have the same block at a height that no node has reached yet. Their heads need not be equal
   * at any moment, since new blocks keep coming. It then compares their states after that block.
   */
  async #converges(): Promise<boolean> {
    const { protocol, parameters, nodes, signal } = this.#options
    const sinceMicros = Math.round((performance.now() - this.#startedMs) * microsPerMillisecond)
    const declaredMs =
      (protocol.recoveryMicros?.(parameters, nodes, sinceMicros) ?? 0) / microsPerMillisecond
    const timeoutMs = Math.max(recovery.minMs, recovery.intervals * this.#intervalMs, declaredMs)
    const deadlineMs = performance.now() + timeoutMs
    this.#outputs.update()
    const height = this.#greatestHeight + 1
    while (!signal.aborted) {
      this.#nodeFailure ??= this.#cluster.unexpectedExit()
      if (this.#nodeFailure !== undefined) break
      this.#outputs.update()
      const ids = this.#outputs.idsAt(height)
      if (ids.every((id) => id !== undefined && id === ids[0])) {
        await this.#states?.compareAt(height)
        return true
      }
      if (performance.now() > deadlineMs) {
        this.#divergence = `after ${durationText(timeoutMs)} without a fault, ${differenceAt(height, ids)}`
        // Nodes with different states reject each other's blocks, so the states may explain the fork.
        await this.#states?.compareAt(this.#outputs.sharedHeight)
        break
      }
      await sleepUnlessAborted(pollMs, signal)
    }
    return false
  }
}

/** @param ids the block of each node at this height */
function differenceAt(height: number, ids: readonly (string | undefined)[]): string {
  const where = `height ${formatInteger(height)}`
  const first = ids.findIndex((id) => id !== undefined)
  if (first === -1) return `no node has reached ${where}`
  const other = ids.findIndex((id) => id !== ids[first])
  return ids[other] === undefined
    ? `node ${first} has reached ${where}, but node ${other} has not`
    : `nodes ${first} and ${other} have different blocks at ${where}`
}
