import { expect, test } from 'vitest'
import { prepareReplicas } from '../testing/prepare-replicas.ts'

test('a result that is larger than a frame reaches the caller of every replica, and cuts none off', async () => {
  const { startThree } = await prepareReplicas(3, {
    state: { runs: 0 },
    commands: {
      dump(state: { runs: number }, bytes: number) {
        state.runs += 1
        return new Uint8Array(bytes).fill(state.runs)
      },
    },
  })
  const all = await startThree({ parameters: {} })
  for (const [index, replica] of all.entries()) {
    const result = await replica.run.dump(34e6)
    expect([result.length, result.at(-1)]).toEqual([34e6, index + 1])
  }
  const messages = all.flatMap(({ events }) => events.map(({ message }) => message))
  expect(messages.join()).not.toContain('malformed')
})
