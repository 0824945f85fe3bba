import { variantNamed } from '@quorate/core/protocols'
import { defineProtocol } from '@quorate/core/user-protocols'
import { expect, test } from 'vitest'
import { check } from './check.ts'

test.for([
  ['signed-generals', 'held'],
  ['signed-generals+nothing-passed-on', 'violated'],
  ['perfect-failure-detector', 'held'],
  ['perfect-failure-detector+suspected-until-heard', 'violated'],
])('without its own worlds, %s is %s', async ([name = '', verdict]) => {
  const { protocol, node } = variantNamed(name)
  const { worlds: _, ...declaration } = protocol
  const bare = defineProtocol({
    ...declaration,
    name: `bare-${name.replace('+', '-')}`,
    node,
    mutants: [],
  })
  expect((await check(bare, { steps: 300_000 })).verdict).toBe(verdict)
})
