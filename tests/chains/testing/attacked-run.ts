import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { defineChain, type MiningPolicy } from 'quorate'
import type { LoadedSubject } from './subject.ts'

/** A policy, and a description from which a reader can write it again. */
export interface DescribedPolicy {
  readonly policy: MiningPolicy
  readonly description: string
}

export interface Attacker extends DescribedPolicy {
  readonly hashShare: number
}

export function combined(...parts: readonly DescribedPolicy[]): DescribedPolicy {
  return {
    policy: Object.assign({}, ...parts.map(({ policy }) => policy)),
    description: parts.map(({ description }) => description).join('; '),
  }
}

/**
 * The simulation that `quorate run` starts for a file with the attacker's policy. The policy goes into a copy of the
 * chain, so that `incentives` never sees it.
 */
export function attackedRun(
  { rules, parameters = {} }: LoadedSubject,
  { policy, hashShare }: Attacker,
  run: Pick<Scenario, 'seed' | 'until' | 'properties'>,
): Experiment {
  const { name } = defineChain({ ...rules, name: 'under-attack', policies: { random: policy } })
  // A run's cost grows with the square of its nodes. A split needs two honest nodes, but counts only for a minority.
  const honest = hashShare < 0.5 ? [0.5, 0.5] : [1]
  const hashPower = [hashShare, ...honest.map((part) => part * (1 - hashShare))]
  return new Experiment(
    planOf({
      protocol: name,
      parameters,
      nodes: hashPower.length,
      network: 'lan',
      byzantine: ['0=random'],
      allowExcessFaults: true,
      hashPower,
      workload: 'none',
      ...run,
    }),
  )
}
