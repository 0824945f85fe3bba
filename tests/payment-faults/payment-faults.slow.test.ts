import { describe, expect, test } from 'vitest'
import { launcher } from '../../packages/cli/src/testing/command.ts'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { type FaultKind, faultKinds, Judge } from './testing/judge.ts'

/** Fails each write and each sync in turn. @returns the calls that failed */
async function failEach(kind: FaultKind, file?: string): Promise<string[]> {
  const judge = await Judge.prepare([launcher], temporaryFolder())
  const faults: string[] = []
  for (;;) {
    const { fault, violations } = await judge.run(kind, faults.length + 1, file)
    expect(violations, `${kind}, at call ${faults.length + 1}: ${fault}`).toEqual([])
    if (fault === undefined) return faults
    faults.push(fault)
  }
}

describe.skipIf(process.platform !== 'linux')('a payment exists exactly once (needs Linux)', () => {
  for (const kind of ['once', 'power cut'] as const)
    test(`after a fault of the payments' log: ${kind}`, async () => {
      const faults = await failEach(kind, 'transactions.jsonl')
      // Each of the three payments is one record.
      const onePayment = ['write ./transactions.jsonl', 'sync ./transactions.jsonl']
      expect(faults.slice(1)).toEqual([...onePayment, ...onePayment, ...onePayment])
    })

  for (const kind of faultKinds)
    test(`after a fault of any file: ${kind}`, longUnless(false), async () => {
      expect(await failEach(kind)).toEqual(
        expect.arrayContaining(['write ./blocks/log', 'write ./keys.jsonl', 'sync ./keys.jsonl']),
      )
    })
})
