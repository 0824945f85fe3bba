import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { praos } from '../praos.declaration.ts'
import type { GrindsNonce } from './praos.attacks.ts'

function run(settings: Omit<Scenario, 'protocol'>) {
  return new Experiment(planOf({ protocol: 'praos', ...settings })).complete().report(0)
}

/** A declared attack without its defence, and the same run with these parameters. */
function withAndWithout(name: string, defence: { readonly [name: string]: number }) {
  const scenario = praos.brokenAssumptions.find((one) => one.name === name)
    ?.scenario as Partial<Scenario>
  const parameters = { ...scenario.parameters, ...defence }
  return { undefended: run(scenario), defended: run({ ...scenario, parameters }) }
}

describe('an attack works without its defence, and fails with it', () => {
  test('nothing at stake, and the depth k', () => {
    const { undefended, defended } = withAndWithout('k is too small', { k: 30 })
    expect(undefended.because).toMatch(/^finalised blocks agree/)
    expect(defended.verdict).toBe('held')
    expect(defended.chain?.maxReorgDepth).toBeGreaterThan(1)
  })

  test('the long-range attack, and erased keys', () => {
    const name = 'a new node, and old keys that were not erased'
    const { undefended, defended } = withAndWithout(name, { keyPeriodSlots: 10 })
    expect(undefended.because).toMatch(/^finalised blocks agree: node 3 finalised/)
    expect(defended.verdict).toBe('held')
  })

  test('a tree of secret blocks, and one nonce per epoch', () => {
    const { undefended, defended } = withAndWithout('the nonce changes with every block', {
      epochSlots: 10_000,
    })
    expect(undefended.chain?.minerShares[1]).toBeLessThan(0.15)
    expect(defended.chain).toMatchObject({ maxReorgDepth: 0, minerShares: [0, 1] })
  })

  test('a majority’s private chain, and the limit on rollbacks', () => {
    const scenario = { nodes: 2, stakes: [2, 1], byzantine: ['0=private-chain'], for: '3h' }
    const deepest = (k: number) => {
      const plan = planOf({ protocol: 'praos', ...scenario, parameters: { k, attackDepth: 20 } })
      const experiment = new Experiment(plan)
      let blocks = 0
      experiment.world.onOutput = (node, output) => {
        if (node === 1 && output.kind === 'adopted') blocks = Math.max(blocks, output.disconnected)
      }
      experiment.complete()
      return blocks
    }
    expect([deepest(20), deepest(19)]).toEqual([20, 0])
  })

  test('grinding the nonce, and long epochs', () => {
    /** The attacker's blocks in the epochs whose nonce it tried to choose, relative to what its stake should win. */
    const gainOf = (epochSlots: number, epochs: number) => {
      const experiment = new Experiment(
        planOf({
          protocol: 'praos',
          nodes: 2,
          byzantine: ['0=grinds-nonce'],
          stakes: [9, 11],
          workload: 'none',
          for: `${epochs * epochSlots}s`,
          parameters: { activeSlotCoefficient: 0.5, epochSlots },
        }),
      )
      const attacker = experiment.world.alive().get(0) as unknown as GrindsNonce
      let blocks = 0
      experiment.world.onOutput = (node, { kind }) => {
        const isChosen = attacker.chosenEpochs.includes(attacker.epochOf(attacker.slot))
        if (node === 0 && kind === 'mined' && isChosen) blocks += 1
      }
      experiment.complete()
      return blocks / (new Set(attacker.chosenEpochs).size * epochSlots * (1 - 0.5 ** 0.45))
    }
    expect(gainOf(20, 400)).toBeGreaterThan(1.1)
    expect(gainOf(1_000, 12)).toBeLessThan(1.06)
  })
})
