import { expect, test } from 'vitest'
import { brokenCommands } from './page-commands.ts'

test('the slow commands in the README and the guide exit as documented', async () => {
  expect(await brokenCommands(true)).toEqual([])
})
