import { finality } from '@quorate/properties/standard-properties'
import type { Awaited, CheckWorld, Protocol } from '@quorate/protocol-api'
import type {
  ClusterSizes,
  SizeDeclaration,
} from '@quorate/protocol-api/system-model/cluster-sizes'
import type { FaultDeclaration } from '@quorate/protocol-api/system-model/world-faults'
import { positionsFor } from '@quorate/protocol-api/worlds/world-positions'

/** The members of a chain from which its worlds are derived. */
export type ChainDeclaration = SizeDeclaration &
  FaultDeclaration &
  Pick<
    Protocol,
    'finality' | 'requests' | 'expectedHashes' | 'longestOutageMicros' | 'rateBounds'
  > & {
    readonly node: {
      readonly prototype: object
      readonly schema: { readonly timers: readonly string[] }
    }
  }

export function mines({ family, expectedHashes }: ChainDeclaration): boolean {
  return family === 'proof-of-work' || expectedHashes !== undefined
}

/** Whether the chain admits that a final block is undone with some probability. */
export function isFinalByChance(chain: ChainDeclaration): boolean {
  return (
    chain.rateBounds?.some(({ property }) => finality.some((name) => name === property)) ||
    // `probabilistic` is the default, so it says nothing about a chain that claims to be safe under any delay.
    (chain.finality === 'probabilistic' && (mines(chain) || needsTimelyMessages(chain)))
  )
}

/** The most that a client of the chain can wait for. */
export function longestWaitOf({ finality }: Pick<Protocol, 'finality'>): Awaited {
  return finality === 'none' ? 'included' : 'final'
}

export function needsTimelyMessages(chain: ChainDeclaration): boolean {
  return chain.synchrony === 'synchronous' || chain.longestOutageMicros !== undefined
}

/** Whether a world may choose the winners of the lottery. In other chains they may be a committee that must be a fair sample. */
export function hasLeaderLottery(chain: ChainDeclaration): boolean {
  return chain.family === 'proof-of-stake' && isFinalByChance(chain)
}

/** The sizes that tolerate a fault, smallest first. A chain that tolerates none gets them all. */
export function signerSizesOf(sizes: ClusterSizes): number[] {
  const tolerant = sizes.withTwins
  return tolerant.length > 0 ? tolerant : sizes.tolerating(0).filter((nodes) => sizes.allows(nodes))
}

/** Two miners are enough for a fork, and have the fewest states. */
export function fewestMiners(sizes: ClusterSizes): number {
  return sizes.allows(2) ? 2 : sizes.smallest
}

/** Adds to a world what every chain needs, and what this one assumes. */
export function withChainAssumptions(chain: ChainDeclaration, world: CheckWorld): CheckWorld {
  const isTimely = world.timing === 'lockstep'
  const mayUndo = isFinalByChance(chain) || (needsTimelyMessages(chain) && !isTimely)
  // A signed chain may never recover from a longer outage than it declares.
  const mayStall = chain.longestOutageMicros !== undefined && !mines(chain) && !isTimely
  return {
    ...world,
    // A node whose clock lags would reject the others' blocks as coming from the future.
    clock: 'global',
    ...(mines(chain) && { mining: 'timed' }),
    ...(mayUndo && { finality: 'assumed' }),
    ...(mayStall && { liveness: false }),
    ...positionsFor(chain.node),
  }
}
