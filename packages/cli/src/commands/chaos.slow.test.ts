import { faultKinds } from '@quorate/cluster/chaos/faults'
import { expect, test } from 'vitest'
import { chaos } from './testing/chaos-tests.ts'

test('Raft keeps acknowledged writes through each kind of fault', async () => {
  // chaos.chains.slow.test.ts has kills and cuts, and up.files.slow.test.ts has pauses.
  const kinds = faultKinds.filter((kind) => !['kill', 'cut', 'pause'].includes(kind))
  const { verdict, faults, requests, properties } = await chaos(
    `--faults ${kinds.join()} --rounds ${kinds.length} --for 30min --clients 1`,
  )
  expect(verdict).toBe('held')
  expect(faults.map(({ kind }: { kind: string }) => kind).sort()).toEqual(kinds.toSorted())
  expect(requests.done).toBeGreaterThan(30)
  expect(properties).toMatchObject(
    ['linearizability', 'nothing lost', 'recovery', 'exactly once', 'equal stores'].map((name) => ({
      name,
      status: 'held',
    })),
  )
})
