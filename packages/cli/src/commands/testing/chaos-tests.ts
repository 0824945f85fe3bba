import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateJson } from '../../testing/command.ts'

export const chaos = (words: string) =>
  quorateJson('chaos', ...words.split(' '), '--data', temporaryFolder())

/** Registers the tests that Raft and Multi-Paxos both have to pass. */
export function testRecoveryAndBursts(protocol: string): void {
  test(`${protocol} holds through bit rot and the loss of a majority`, async () => {
    const { verdict, faults } = await chaos(`${protocol} --faults bit-rot,lost-majority --rounds 2`)
    expect(verdict).toBe('held')
    expect(faults).toHaveLength(2)
  })

  test(`${protocol} applies no write of a burst twice`, async () => {
    const { verdict, properties } = await chaos(`${protocol} --faults burst --rounds 2`)
    expect(verdict).toBe('held')
    expect(properties).toContainEqual(
      expect.objectContaining({ name: 'exactly once', verdict: 'held' }),
    )
  })
}
