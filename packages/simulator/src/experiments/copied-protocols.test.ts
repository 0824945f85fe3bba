import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import type { BlockEntry } from '@quorate/protocols/nakamoto/block-index'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { nakamoto } from '@quorate/protocols/nakamoto/nakamoto.declaration'
import { expect, test } from 'vitest'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { Scenario } from './scenario/scenario.ts'

const copy = (name: string, node: typeof Nakamoto) => defineProtocol({ ...nakamoto, name, node })
const run = (scenario: Scenario) =>
  new Experiment(planOf({ nodes: 4, network: 'lan', until: 100, ...scenario })).complete().report(0)
const selfish = {
  byzantine: ['0=selfish-mining'],
  hashPower: [40, 20, 20, 20],
  parameters: { confirmations: 10_000 },
}

/** Each block is a little harder than its parent. */
class Harder extends Nakamoto {
  override requiredBits(parent: BlockEntry): number {
    return parent.header.bits - 1
  }
}

test('a copy of Nakamoto with its own difficulty is valid, and its selfish miner follows that rule', () => {
  const { name } = copy('harder', Harder)
  expect(run({ protocol: name }).verdict).toBe('held')
  expect(run({ protocol: name, ...selfish }).chain?.minerShares[0]).toBeGreaterThan(0.3)
})

test('a subclass that changes nothing has the chain of the original under attack', () => {
  const { name } = copy('unchanged', class extends Nakamoto {})
  const { chain } = run({ protocol: 'nakamoto', ...selfish })
  expect(run({ protocol: name, ...selfish }).chain).toEqual(chain)
})

test('a copied planted bug runs on the class of the copy', () => {
  const { mutants } = copy('harder-with-bugs', Harder)
  const rebuilt = mutants.filter(({ node }) => node.prototype instanceof Harder)
  expect(rebuilt.length).toBeGreaterThan(mutants.length / 2)
})

test('an attack that overrides the same method as the copy is refused', () => {
  class OwnTemplate extends Nakamoto {
    override template(): Uint8Array {
      return super.template({ transactions: [] })
    }
  }
  const { name } = copy('own-template', OwnTemplate)
  expect(() => run({ protocol: name, ...selfish })).toThrow(
    /^selfish-mining was written for .* both it and your class define template/,
  )
})

test('host.mine names what the declaration lacks', () => {
  const { name } = defineProtocol({
    name: 'bare',
    family: 'proof-of-work',
    shape: 'chain',
    node: Nakamoto,
  })
  expect(() => run({ protocol: name })).toThrow(/expectedHashes.* and initialHashesPerSecond/)
})
