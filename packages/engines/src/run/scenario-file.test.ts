import { floodSet } from '@quorate/core/user-protocols/testing/flood-set'
import { expect, test } from 'vitest'
import { scenarioBytes, scenarioIn } from './scenario-file.ts'

const protocol = floodSet('stored-synchronous')
const kept = { protocol, expect: { verdict: 'violated' } }
const read = (text: string) => scenarioIn(text, 'shrunk.json')

test("an earlier release's violation of a synchronous protocol keeps its drifting clocks", async () => {
  expect(await read(JSON.stringify(kept))).toEqual({ ...kept, inexactClocks: true })
  expect(await read(JSON.stringify({ protocol }))).toEqual({ protocol })
})

test.each([kept, { ...kept, inexactClocks: true }])(
  '%j is read as it was written',
  async (given) => {
    const text = new TextDecoder().decode(scenarioBytes(given, 'shrunk.json'))
    expect(await read(text)).toEqual(given)
  },
)
