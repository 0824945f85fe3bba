import type { Chains } from '@quorate/properties/chain/finalised-blocks'
import type { Micros, NodeId, Output } from '@quorate/protocol-api'
import { microsPerSecond } from '@quorate/protocol-api'
import type { Simulator } from '../../simulation/simulator.ts'
import type { ChainReport, ForkReport } from '../report.ts'

/** The maximum number of forks in a report. */
const forksShown = 5

interface Mined {
  readonly block: string
  readonly height: number
  readonly miner: NodeId
  readonly timeMicros: Micros
  /** The nodes that have adopted the block, in any incarnation, and their number. */
  readonly has: Uint8Array
  reached: number
  readonly delayMicros: { p50: Micros; p90: Micros; p100: Micros }
}

/** The metrics of a chain: blocks mined, stale blocks, forks and propagation times. */
export class ChainMetrics {
  /** The greatest height that any node has adopted. */
  height = 0
  private readonly nodes: number
  private readonly mined = new Map<string, Mined>()
  /** Nearly every node adopts this one, so it is not looked up. */
  private newest: Mined | undefined = undefined
  private maxReorgDepth = 0
  /** By height, from 1: when the first node finalised a block. */
  private readonly finalisedMicros: Micros[] = []

  constructor(nodes: number) {
    this.nodes = nodes
  }

  output(node: NodeId, output: Output, nowMicros: Micros): void {
    switch (output.kind) {
      case 'mined':
        this.newest = {
          block: output.block,
          height: output.height,
          miner: node,
          timeMicros: nowMicros,
          has: new Uint8Array(this.nodes),
          reached: 0,
          delayMicros: { p50: 0, p90: 0, p100: 0 },
        }
        this.mined.set(output.block, this.newest)
        return
      case 'adopted':
        if (output.height > this.height) this.height = output.height
        if (output.disconnected > this.maxReorgDepth) this.maxReorgDepth = output.disconnected
        for (const block of output.connected) this.reached(node, block, nowMicros)
        return
      case 'finalised':
        while (this.finalisedMicros.length < output.height) this.finalisedMicros.push(nowMicros)
        return
      default:
        return
    }
  }

  minedMicros(block: string): Micros | undefined {
    return this.mined.get(block)?.timeMicros
  }

  private reached(node: NodeId, block: string, nowMicros: Micros): void {
    const mined = block === this.newest?.block ? this.newest : this.mined.get(block)
    if (!mined || mined.has[node] === 1) return
    mined.has[node] = 1
    mined.reached++
    const delay = nowMicros - mined.timeMicros
    if (mined.reached === Math.ceil(this.nodes * 0.5)) mined.delayMicros.p50 = delay
    if (mined.reached === Math.ceil(this.nodes * 0.9)) mined.delayMicros.p90 = delay
    if (mined.reached === this.nodes) mined.delayMicros.p100 = delay
  }

  /** @param chain the ids of the longest chain at the end, first block first */
  report(chain: readonly string[], simulator?: Simulator): ChainReport {
    const onChain = chain
      .map((block) => this.mined.get(block))
      .filter((mined) => mined !== undefined)
    const byMiner = new Array<number>(this.nodes).fill(0)
    for (const { miner } of onChain) byMiner[miner] = (byMiner[miner] as number) + 1
    const share = (count: number) => (onChain.length === 0 ? 0 : count / onChain.length)
    const everywhere = onChain.filter(({ reached }) => reached >= this.nodes)
    // The median over blocks: one long outage would distort a mean.
    const median = (of: (mined: Mined) => Micros) => {
      const delays = everywhere.map(of).sort((left, right) => left - right)
      return (delays[delays.length >> 1] ?? 0) / microsPerSecond
    }
    return {
      height: this.height,
      blocks: this.mined.size,
      staleRate: this.mined.size === 0 ? 0 : 1 - onChain.length / this.mined.size,
      maxReorgDepth: this.maxReorgDepth,
      minerShares: byMiner.map(share),
      ...(simulator && rewardSharesOf(simulator)),
      lastForks: this.lastForks(new Set(chain)),
      propagationSeconds: {
        p50: median(({ delayMicros }) => delayMicros.p50),
        p90: median(({ delayMicros }) => delayMicros.p90),
        p100: median(({ delayMicros }) => delayMicros.p100),
      },
      ...this.finalised(onChain),
    }
  }

  private finalised(chain: readonly Mined[]): Pick<ChainReport, 'finalised'> {
    const { length: height } = this.finalisedMicros
    if (height === 0) return {}
    const delays = chain
      .filter((block) => block.height <= height)
      .map((block) => (this.finalisedMicros[block.height - 1] as Micros) - block.timeMicros)
      // After a violation, a block may have replaced one that was final before it was made.
      .filter((delay) => delay >= 0)
      .sort((left, right) => left - right)
    const quantile = (share: number) =>
      (delays[Math.floor(share * delays.length)] ?? 0) / microsPerSecond
    return { finalised: { height, afterSeconds: { p50: quantile(0.5), p99: quantile(0.99) } } }
  }

  private lastForks(chain: ReadonlySet<string>): ForkReport[] {
    const heights = new Set<number>()
    for (const [block, { height }] of this.mined) if (!chain.has(block)) heights.add(height)
    const shown = [...heights].sort((left, right) => left - right).slice(-forksShown)
    return shown.map((height) => {
      const competing = [...this.mined].filter(([, mined]) => mined.height === height)
      const reports = competing.map(([block, { miner }]) => ({ block, miner }))
      return {
        height,
        chain: reports.find(({ block }) => chain.has(block)) ?? null,
        stale: reports.filter(({ block }) => !chain.has(block)),
      }
    })
  }
}

function rewardSharesOf(simulator: Simulator): Pick<ChainReport, 'rewardShares'> {
  const [node] = simulator.correct().values()
  const rewards = (node && simulator.options.protocol.rewardsOf?.(node)) ?? []
  const total = rewards.reduce((sum, amount) => sum + amount, 0)
  return total > 0
    ? { rewardShares: simulator.hosts.map((_, id) => (rewards[id] ?? 0) / total) }
    : {}
}

/** The ids of the longest chain that any live node follows, first block first. */
export function longestChainOf(
  simulator: Simulator,
  chains: Chains | undefined,
): readonly string[] {
  let longest: readonly string[] = []
  for (const [id, node] of simulator.alive()) {
    const chain = simulator.options.protocol.chainOf?.(node) ?? chains?.of(id).ids ?? []
    if (chain.length > longest.length) longest = chain
  }
  return longest
}
