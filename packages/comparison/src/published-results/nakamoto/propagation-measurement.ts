import { type Micros, microsPerSecond, type NodeId, type Output } from '@quorate/protocol-api'
import type { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { type MiningConfig, miningSimulator } from './mining-simulator.ts'

interface Found {
  readonly height: number
  readonly timeMicros: Micros
  /** The delay from the discovery of the block to its adoption by each node, in ascending order. */
  readonly delaysMicros: Micros[]
}

export interface PropagationMeasurement {
  /** Found by anybody. */
  readonly blocks: number
  /** The number of blocks that are not on the final chain. */
  readonly stale: number
  /** The chain's. */
  readonly height: number
  readonly seconds: number
  /** The mean time until a node receives a new block, over all nodes. */
  readonly meanDelaySeconds: number
  /** The time until half, 90% and all of the nodes have a block, averaged over uncontested blocks. */
  readonly reachedSeconds: {
    readonly half: number
    readonly ninety: number
    readonly all: number
  }
}

/** Runs until this many blocks are found, and follows how they spread. */
export function measurePropagation(
  config: MiningConfig,
  blocks: number,
  seed: number,
): PropagationMeasurement {
  const simulator = miningSimulator(config, seed)
  const found = new Map<string, Found>()
  simulator.onOutput = (_node: NodeId, output: Output) => {
    if (output.kind === 'mined') {
      const { block, height } = output
      found.set(block, { height, timeMicros: simulator.nowMicros, delaysMicros: [] })
      if (found.size >= blocks) simulator.stopped = true
    }
    if (output.kind !== 'adopted') return
    for (const id of output.connected) {
      const block = found.get(id)
      block?.delaysMicros.push(simulator.nowMicros - block.timeMicros)
    }
  }
  simulator.start()
  simulator.advance(Number.MAX_SAFE_INTEGER)
  const chain = longestChain([...simulator.alive().values()] as Nakamoto[])
  const onChain = chain.map((id) => found.get(id)).filter((block) => block !== undefined)
  const nodes = config.hashShares.length
  // A node that mined on a competing block adopts this one only when the race ends, long after receiving
  // it.
  const blocksAtHeight = new Map<number, number>()
  for (const { height } of found.values())
    blocksAtHeight.set(height, (blocksAtHeight.get(height) ?? 0) + 1)
  const everywhere = onChain.filter(
    ({ height, delaysMicros }) => delaysMicros.length === nodes && blocksAtHeight.get(height) === 1,
  )
  const mean = (of: (block: Found) => Micros) =>
    everywhere.reduce((sum, block) => sum + of(block), 0) / everywhere.length / microsPerSecond
  const reached = (part: number) =>
    mean(({ delaysMicros }) => delaysMicros[Math.ceil(nodes * part) - 1] as Micros)
  return {
    blocks: found.size,
    stale: found.size - onChain.length,
    height: chain.length - 1,
    seconds: simulator.nowMicros / microsPerSecond,
    meanDelaySeconds: mean(
      ({ delaysMicros }) => delaysMicros.reduce((sum, delay) => sum + delay, 0) / nodes,
    ),
    reachedSeconds: { half: reached(0.5), ninety: reached(0.9), all: reached(1) },
  }
}

function longestChain(nodes: readonly Nakamoto[]): readonly string[] {
  return nodes.reduce((longest: readonly string[], { activeChain }) => {
    return activeChain.length > longest.length ? activeChain : longest
  }, [])
}
