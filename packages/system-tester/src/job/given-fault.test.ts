import { expect, test } from 'vitest'
import { plansOf } from './test-plans.ts'

test.for([
  ['kill:n9@1s', /^fault 'kill:n9@1s': [^']*9/],
  ['kill:1', /^fault 'kill:1': expected a value like kill:TARGET@5s\+3s$/],
  ['power-loss:1', /^fault 'power-loss:1': expected a value like power-loss:TARGET/],
  ['crash:n1', /^fault 'crash:n1': expected a value like crash:TARGET/],
  ['power-los:1@1s', /^fault 'power-los:1@1s': unknown kind .* \(Did you mean power-loss\?\)$/],
] as const)('the error for %s quotes it as it was written', async ([fault, message]) => {
  const planOf = await plansOf({ bin: 'node.js', fault: [fault] })
  expect(() => planOf(0, true)).toThrow(message)
})

test('the random fault reset is refused for a test that is no system', async () => {
  await expect(plansOf({ bin: 'node.js', nemesis: ['reset'] })).rejects.toThrow('only to a system')
})

test.for([{ faults: ['shutdown'] }, { fault: ['shutdown:1@1s'] }])(
  '%j is refused for a test that is no system',
  async (options) => {
    const planOf = await plansOf({ bin: 'node.js', ...options })
    expect(() => planOf(0, true)).toThrow('applies only to a system')
  },
)
