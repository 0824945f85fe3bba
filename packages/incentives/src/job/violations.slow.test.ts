import { defineChain } from '@quorate/user-chains/define-chain'
import { selfishMining } from '@quorate/user-chains/strategy'
import { expect, test } from 'vitest'
import { confirmAttack } from './violations.ts'

const askedOf = (protocol: string) => ({
  protocol,
  nodes: 2,
  gamma: 0,
  seed: 1,
  parameters: {},
  policy: undefined,
  budgetFactor: 1,
})

test('a failure that the simulator does not show is not confirmed', () => {
  const { name } = defineChain({ name: 'sound-chain' })
  const found = {
    failure: 'split',
    message: '',
    height: 0,
    hashShare: 0.3,
    strategy: selfishMining,
  } as const
  expect(confirmAttack(askedOf(name), [found], 'payments')).toMatchObject({ isConfirmed: false })
})

test('the run that is printed has the least hash share that the simulator confirms', () => {
  const { name } = defineChain({
    name: 'failing-chain',
    valid({ timeMs }) {
      if (timeMs === 7) throw new Error('unlucky')
      return true
    },
    policies: { unlucky: { timeMs: () => 7 } },
  })
  const strategy = { attack: 'unlucky', parameters: {} }
  const found = [0.3, 0.1, 0.2].map(
    (hashShare) =>
      ({ failure: 'failed rule', message: '', height: 1, hashShare, strategy }) as const,
  )
  expect(confirmAttack(askedOf(name), found, 'cheating')).toMatchObject({
    isConfirmed: true,
    violation: {
      property: 'assertion',
      hashShare: 0.1,
      message: expect.stringContaining('unlucky'),
    },
  })
})
