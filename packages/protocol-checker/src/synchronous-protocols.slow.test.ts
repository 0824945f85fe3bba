import { longUnless } from '@quorate/primitives/testing/long-tier'
import { variantNamed } from '@quorate/protocols'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check } from './check.ts'

for (const [name, verdict] of [
  ['signed-generals', 'held'],
  ['signed-generals+orders-not-relayed', 'violated'],
  ['perfect-failure-detector', 'held'],
  ['perfect-failure-detector+suspected-until-heard', 'violated'],
] as const)
  test(
    `without its own worlds, ${name} is ${verdict}`,
    longUnless(name !== 'perfect-failure-detector'),
    async () => {
      const { protocol, node } = variantNamed(name)
      const { worlds: _, ...declaration } = protocol
      const bare = defineProtocol({
        ...declaration,
        name: `bare-${name.replace('+', '-')}`,
        node,
        mutants: [],
      })
      expect((await check(bare, { steps: 300_000 })).verdict).toBe(verdict)
    },
  )
