import { Random } from '@quorate/primitives/random'
import { checkLinearizability } from '@quorate/properties/linearizability'
import { sequentialModel } from '@quorate/properties/linearizability/sequential-model'
import { expect, test } from 'vitest'
import { findsOrderByDeadlines } from './deadline-order.ts'

/** A command of 0 reads, and any other is the value to write. */
const register = sequentialModel<number, number, number>({
  initial: 0,
  step: (value, command, result, impossible) =>
    command > 0 ? command : (result ?? value) === value ? value : impossible,
})

/** A correct register. The operations in `late` are called at the start, and take effect at their place in the list. */
function historyOf(commands: readonly number[], late: (index: number) => boolean) {
  let value = 0
  const operations = commands.map((command, index) => {
    value = command || value
    const time = 1_000 + 2 * index
    return {
      client: index,
      call: late(index) ? index : time,
      return: time + 1,
      command,
      result: value,
    }
  })
  return operations.sort((one, other) => one.call - other.call)
}

test('it finds the order of a history with many late writes, on which the complete check gives up', () => {
  const commands = Array.from({ length: 200 }, (_, index) => (index % 2 === 0 ? index + 1 : 0))
  const history = historyOf(commands, (index) => index >= 160 && index % 2 === 0)
  expect(checkLinearizability(history, register, { maxStates: 2_000 }).verdict).toBe('inconclusive')
  expect(findsOrderByDeadlines(history, register)).toBe(true)
})

test('it also finds the order if the writes took effect at once, and only their replies were late', () => {
  const commands = Array.from({ length: 200 }, (_, index) => (index % 3 === 2 ? 0 : index + 1))
  const history = historyOf(commands, () => false).map((one, index) =>
    index < 90 && index % 3 === 0 ? { ...one, return: 1_350.5 + index / 1_000 } : one,
  )
  expect(findsOrderByDeadlines(history, register)).toBe(true)
})

test('it never finds an order that the complete check rules out', () => {
  const verdicts = new Set<string>()
  for (let seed = 1; seed <= 300; seed += 1) {
    const random = new Random(seed)
    const history = Array.from({ length: 7 }, (_, client) => ({
      client,
      call: 10 * client,
      return: random.bernoulli(0.15) ? undefined : 10 * (client + random.below(3)) + 1 + client,
      command: random.pick([0, 0, 1, 2]),
    })).map((one) => ({ ...one, result: one.return === undefined ? undefined : random.below(3) }))
    const { verdict } = checkLinearizability(history, register)
    verdicts.add(verdict)
    if (findsOrderByDeadlines(history, register))
      expect(verdict, `seed ${seed}`).toBe('linearizable')
  }
  expect(verdicts.size).toBe(2)
})
