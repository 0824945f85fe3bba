import type { CheckWorld, WorldCommand } from '@quorate/protocol-api'
import { submissionFor } from '@quorate/protocol-api/contract/chain-state'
import type { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { worldFaultsOf } from '@quorate/protocol-api/system-model/world-faults'
import {
  type ChainDeclaration,
  fewestMiners,
  hasLeaderLottery,
  longestWaitOf,
  mines,
  signerSizesOf,
  withChainAssumptions,
} from './chain-assumptions.ts'

/** Twice the customary depth of a final block. */
const blocksAlone = 12

/** The worlds of a chain that declares none, smallest first. */
export function defaultChainWorlds(chain: ChainDeclaration, sizes: ClusterSizes): CheckWorld[] {
  const worlds = mines(chain) ? worldsWithMiners(chain, sizes) : worldsWithSigners(chain, sizes)
  const isAllowed = ({ nodes, bounds }: CheckWorld) => {
    const { restarts, stops } = worldFaultsOf(chain, nodes)
    return !bounds?.crashes || restarts || stops > 0
  }
  return worlds
    .filter(isAllowed)
    .map((world) => ({ ...withChainAssumptions(chain, world), capped: true }))
}

function worldsWithMiners(chain: ChainDeclaration, sizes: ClusterSizes): CheckWorld[] {
  const nodes = fewestMiners(sizes)
  const commands = transactionOf(chain, { awaits: 'included', node: 0 })
  return [
    {
      name: 'one miner',
      // A protocol may need a peer, if only to pick one.
      nodes,
      attackers: Array.from({ length: nodes - 1 }, (_, i) => ({ node: i + 1, attack: 'silent' })),
      commands: transactionOf(chain, { awaits: longestWaitOf(chain), node: 0 }),
      bounds: { blocks: blocksAlone },
      draws: [0],
      liveness: false,
    },
    { name: 'a fork', nodes, commands, bounds: { blocks: 3 } },
    { name: 'two blocks, a crash', nodes, commands, bounds: { blocks: 2, crashes: 1 } },
  ]
}

/** It is not known which timer makes a block, so each may fire. */
function worldsWithSigners(chain: ChainDeclaration, sizes: ClusterSizes): CheckWorld[] {
  const [nodes = sizes.smallest] = signerSizesOf(sizes)
  const commands = transactionOf(chain, { awaits: 'included', node: 0 })
  // A lottery may have no winner in the few rounds of a small world.
  const lottery = hasLeaderLottery(chain) && { winners: [[0], [0], [0, 1], [1]], liveness: false }
  return [
    { name: 'one timeout', bounds: { timeouts: 1 } },
    { name: 'one timeout, a crash', bounds: { timeouts: 1, crashes: 1 } },
    { name: 'several timeouts', bounds: { timeouts: commands.length > 0 ? 2 : 3 } },
  ].map((world) => ({ ...world, nodes, commands, ...lottery }))
}

function transactionOf(chain: ChainDeclaration, more: WorldCommand): WorldCommand[] {
  return chain.requests.submit ? submissionFor(chain, { submit: 'a', ...more }, 0) : []
}
