import { utf8Bytes } from '@quorate/primitives/utf8'
import type { Awaited, Protocol } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { judgeReceipt } from './judge-receipt.ts'

interface Case {
  readonly reply: string
  /** The blocks that have the transaction. The others are older than it. */
  readonly has: string
  readonly awaits?: Awaited
}

/** Block a is final, b is the head, a reorg has undone u, and x was only on another node's chain. */
function flawsOf({ reply, has, awaits = 'included' }: Case) {
  const chain = { ids: ['', 'a', 'b'], finalisedHeight: 1, undone: ['u'] }
  const receipt = { transaction: utf8Bytes('t'), awaits, result: utf8Bytes(reply), node: {}, chain }
  const declarations = [{ hasTransaction: (_: unknown, id: string) => has.includes(id) }, {}]
  return declarations.map(
    (members) =>
      judgeReceipt(
        { family: 'proof-of-work', ...members } as unknown as Protocol,
        receipt as never,
        {
          hasNamedBlock: false,
          hasFinalised: true,
          isOtherNodesBlock: (id) => id === 'x',
          isOlder: (id) => !has.includes(id),
        },
      ).flaw,
  )
}

test.each<Case>([
  { reply: 'b', has: 'b' },
  { reply: 'u', has: 'u' },
  { reply: 'a', has: 'a', awaits: 'final' },
])('%j is a true receipt', (one) => {
  expect(flawsOf(one)).toEqual([undefined, undefined])
})

test.each<[Case, string]>([
  [{ reply: 'a', has: 'b' }, 'does not have it'],
  [{ reply: 'x', has: 'xb' }, 'is not on its chain'],
  [{ reply: 'b', has: 'b', awaits: 'final' }, 'is not final'],
  [{ reply: 'u', has: 'u', awaits: 'final' }, 'is not final'],
])('%j names a block that %s', (one, flaw) => {
  expect(flawsOf(one)).toEqual([expect.stringContaining(flaw), expect.stringContaining(flaw)])
})

test('a reply that names no block needs a block that may have the transaction, even an undone one', () => {
  expect(flawsOf({ reply: 'ok', has: 'u' })[1]).toBeUndefined()
  expect(flawsOf({ reply: 'ok', has: '' })[1]).toContain('before any block')
})
