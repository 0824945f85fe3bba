import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { sqrt } from '@quorate/primitives/exact-math'
import {
  modelOf,
  policyKey,
} from '@quorate/protocols/nakamoto/checks/attacks/optimal-selfish-mining'
import type { SelfishMiningPolicy } from '@quorate/protocols/nakamoto/checks/attacks/selfish-mining-policy'
import type { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import type { NakamotoParameters } from '@quorate/protocols/nakamoto/nakamoto.parameters'
import type { Simulator } from '@quorate/simulator/simulation/simulator'
import type { Effort } from '../reproduction.ts'
import { miningSimulator } from './mining-simulator.ts'

/**
 * A simulation keeps all of its blocks in memory, so there are several. They differ only in their seeds,
 * so their spread measures the sampling error.
 */
const blocksPerSimulation = { quick: 1_000, full: 10_000 }
const simulationsOf = { quick: 10, full: 20 }
const attackerNode = 0
const honestNode = 1

export interface ChainShareMeasurement {
  readonly share: number
  readonly standardError: number
  /** Found by anybody, in all simulations together. */
  readonly blocks: number
  readonly how: string
}

/**
 * The attacker's share of the blocks in an honest node's final chain.
 *
 * To reach γ, the simulation uses as many equal honest miners as necessary. The attacker has the fastest
 * links, and immediately sends its branch to each of them with probability g. It wins those that it
 * reaches first, but never the miner of the competing block. With n honest miners the average share is g
 * (n − 1) / n, which is γ.
 * @param attack one of the protocol's selfish mining attacks
 * @param hashShare α
 * @param optimum the optimal policy, for the attack that follows it
 */
export function measureChainShare(
  attack: 'selfish-mining' | 'optimal-selfish-mining',
  hashShare: number,
  gamma: number,
  effort: Effort,
  optimum?: { readonly policy: SelfishMiningPolicy; readonly truncation: number },
): ChainShareMeasurement {
  const honest = Math.max(1, Math.ceil(1 / (1 - gamma)))
  const tried = gamma === 0 ? 0 : Math.min(1, (gamma * honest) / (honest - 1))
  const honestShares = Array.from({ length: honest }, () => (1 - hashShare) / honest)
  const simulations = simulationsOf[effort]
  const counts: { own: number; all: number }[] = []
  for (let seed = 1; seed <= simulations; seed += 1) {
    const simulator = miningSimulator(
      {
        hashShares: [hashShare, ...honestShares],
        attack,
        parameters: {
          attackHashShare: hashShare,
          attackGamma: tried,
          ...(optimum && { attackTruncation: optimum.truncation }),
        },
      },
      seed,
    )
    if (optimum !== undefined) keepPolicy(simulator, optimum.policy)
    const own = new Set<Identifier>()
    let mined = 0
    simulator.onOutput = (node, output) => {
      if (output.kind !== 'mined') return
      if (node === attackerNode) own.add(output.block)
      mined += 1
      if (mined >= blocksPerSimulation[effort]) simulator.stopped = true
    }
    simulator.start()
    simulator.advance(Number.MAX_SAFE_INTEGER)
    const chain = (simulator.hostOf(honestNode).node as Nakamoto).activeChain.slice(1)
    counts.push({ own: chain.filter((id) => own.has(id)).length, all: chain.length })
  }
  const seeds = `seeds 1 to ${simulations}`
  const how = `attack ${attack} against ${honest} honest miners, attackGamma = ${tried}, ${seeds}`
  return { ...ratioOfSums(counts), blocks: simulations * blocksPerSimulation[effort], how }
}

/** Gives the policy to a simulation, so that not every simulation has to compute it. */
function keepPolicy({ hosts, options }: Simulator, policy: SelfishMiningPolicy): void {
  const peers = hosts.length - 1
  const model = modelOf(options.parameters as NakamotoParameters, peers)
  hosts[attackerNode]?.arena.set(policyKey(model), policy)
}

/** Σ own / Σ all, and its standard error by how much the simulations differ. */
function ratioOfSums(counts: readonly { readonly own: number; readonly all: number }[]): {
  readonly share: number
  readonly standardError: number
} {
  const sum = (of: (count: { own: number; all: number }) => number) =>
    counts.reduce((total, count) => total + of(count), 0)
  const all = sum((count) => count.all)
  const share = sum((count) => count.own) / all
  const squares = sum((count) => {
    const off = count.own - share * count.all
    return off * off
  })
  const simulations = counts.length
  return { share, standardError: sqrt((squares * simulations) / (simulations - 1)) / all }
}
