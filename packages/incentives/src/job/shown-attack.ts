import { replayCommand, type Scenario } from '@quorate/simulator/experiments'
import type { Strategy } from '@quorate/user-chains/strategy'
import { strategyText } from '@quorate/user-chains/strategy-text'

/** A way to cheat, and how to watch it. */
export interface ShownAttack {
  /** What the attacker does, in one sentence. */
  readonly explanation: string
  /**
   * The scenario of a run that shows the attack. You can pass it to `run`. `command` gives the same run as a shell
   * command.
   */
  readonly scenario: Scenario
  readonly command: string
  /** The attacker's share of the hash power in the run of `scenario`. */
  readonly hashShare: number
}

/** The chain and the settings of a search. */
export interface Asked {
  readonly protocol: string
  readonly nodes: number
  readonly gamma: number
  readonly seed: number
  readonly parameters: { readonly [name: string]: number }
  readonly policy: string | undefined
  readonly budgetFactor: number
}

/** With γ, the attacker needs links that are faster than those between the honest miners. */
const fastAttacker = {
  regions: ['attacker', 'honest'],
  roundTripMs: [
    [0.01, 0.01],
    [0.01, 1],
  ],
}
/** The attacker never wins the miner of the honest block, so a run reaches γ only with many miners. */
const honestNodesWithGamma = 10

/** @param run how long the run lasts, and what it checks */
export function shownAttack(
  asked: Asked,
  strategy: Strategy,
  hashShare: number,
  run: Pick<Scenario, 'until' | 'properties' | 'seed'>,
): ShownAttack {
  const { protocol, nodes } = asked
  // A majority does not need to win ties.
  const gamma = hashShare < 0.5 ? asked.gamma : 0
  const honest = Math.max(nodes - 1, gamma > 0 ? honestNodesWithGamma : 0)
  const percent = (share: number) => Number((100 * share).toFixed(3))
  const parameters = {
    ...asked.parameters,
    ...strategy.parameters,
    ...(gamma > 0 && { attackGamma: gamma }),
  }
  const scenario: Scenario = {
    protocol,
    ...(gamma > 0
      ? { network: fastAttacker, regions: `attacker=1,honest=${honest}` }
      : { nodes, network: 'lan' }),
    byzantine: [`0=${strategy.attack}`],
    hashPower: [percent(hashShare), ...new Array(honest).fill(percent((1 - hashShare) / honest))],
    ...(hashShare >= 0.5 && { allowExcessFaults: true }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
    workload: 'none',
    ...run,
  }
  return {
    explanation: strategyText(strategy),
    scenario,
    command: replayCommand(scenario),
    hashShare,
  }
}
