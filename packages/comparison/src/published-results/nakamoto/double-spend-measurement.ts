import { ln, pow, sqrt } from '@quorate/primitives/exact-math'
import type { DoubleSpend } from '@quorate/protocols/nakamoto/checks/attacks/double-spend'
import type { Simulator } from '@quorate/simulator/simulation/simulator'
import { miningSimulator } from './mining-simulator.ts'

/** Rosenfeld's attacker is one block ahead when it sends the payment. */
const premined = 1
/** The attacker gives up a branch once its chance to catch up is below this. */
const neglected = 1e-4
/** One simulation keeps all its blocks, so a row is measured in several. */
const attemptsPerSimulation = 500
const honestNode = 1

/** Rarer successes than this are measured with an attacker that has more hash power, and weighted. */
const rare = 0.3
/**
 * The hash power of that attacker. It succeeds often, in attempts much like those that really
 * succeed.
 */
const simulatedShareOfRare = 0.55

export interface DoubleSpendMeasurement {
  readonly probability: number
  readonly standardError: number
  readonly attempts: number
  /** The number of simulations. Their seeds are 1, 2, and so on. */
  readonly simulations: number
  /** The share of the hash power that the attacker had in the simulation. */
  readonly simulatedShare: number
}

/**
 * Measures how often the double spend succeeds, as seen by the honest node: it disconnects a block with this many
 * confirmations.
 *
 * Rare successes are measured by importance sampling, with an attacker that has 55% of the hash power. A
 * success in which it found T blocks after the payment was sent, and the others found H, has the weight
 * (q/q′)^T (p/p′)^H: the likelihood ratio of those blocks under the true shares.
 * @param hashShare q
 * @param expected the approximate probability, which determines whether successes are rare
 */
export function measureDoubleSpend(
  hashShare: number,
  confirmations: number,
  expected: number,
  attempts: number,
): DoubleSpendMeasurement {
  const simulatedShare = expected < rare ? Math.max(hashShare, simulatedShareOfRare) : hashShare
  const maxDeficit = Math.ceil(ln(neglected) / ln(hashShare / (1 - hashShare)))
  let sum = 0
  let sumOfSquares = 0
  let done = 0
  let simulations = 0
  while (done < attempts) {
    simulations += 1
    const simulator = miningSimulator(
      {
        hashShares: [simulatedShare, 1 - simulatedShare],
        attack: 'double-spend',
        parameters: {
          attackConfirmations: confirmations,
          attackPremined: premined,
          attackGiveUp: confirmations + maxDeficit,
        },
      },
      simulations,
    )
    const wanted = Math.min(attemptsPerSimulation, attempts - done)
    /** The height of the attacker's latest block. */
    let attackersHeight = 0
    simulator.onOutput = (node, output) => {
      if (node !== honestNode && output.kind === 'mined') attackersHeight = output.height
      if (node === honestNode && output.kind === 'adopted' && output.disconnected > 0) {
        // The attacker's branch may be longer than the part of it that has arrived by now.
        const fork = output.height - output.connected.length
        const found = attackersHeight - fork - premined
        const weight =
          pow(hashShare / simulatedShare, found) *
          pow((1 - hashShare) / (1 - simulatedShare), output.disconnected)
        sum += weight
        sumOfSquares += weight * weight
      }
      // The simulator stops only with the next block: the honest node adopts the branch of the last
      // attempt after the attacker has counted the attempt.
      if (output.kind === 'mined' && attackerOf(simulator).attempts >= wanted)
        simulator.stopped = true
    }
    simulator.start()
    simulator.advance(Number.MAX_SAFE_INTEGER)
    done += attackerOf(simulator).attempts
  }
  const probability = sum / done
  const variance = (sumOfSquares / done - probability * probability) / (done - 1)
  return { probability, standardError: sqrt(variance), attempts: done, simulations, simulatedShare }
}

function attackerOf(simulator: Simulator): DoubleSpend {
  return simulator.hostOf(0).node as DoubleSpend
}
