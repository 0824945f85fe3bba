import { explore } from '@quorate/model-checker'
import {
  type ExploredSubject,
  optionsOfSubject,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { exploreInThreads } from './depth-first-threads.ts'

const election = { name: 'elections', nodes: 3, bounds: { timeouts: { election: 1 }, losses: 1 } }
const proposers = {
  name: 'two proposers',
  nodes: 2,
  commands: [
    { propose: 'a', node: 0 },
    { propose: 'b', node: 1 },
  ],
  bounds: { timeouts: 1 },
}

const subjects: [string, ExploredSubject][] = [
  ['Raft: an election, a loss', { protocol: 'raft', world: election }],
  [
    'Raft: within 9 events',
    { protocol: 'raft', world: { ...election, bounds: { ...election.bounds, depth: 9 } } },
  ],
  ['Paxos: two proposers', { protocol: 'paxos', world: proposers }],
  ['a reference model, with its history', { protocol: 'paxos-register', world: { clients: 2 } }],
]

describe('a multi-threaded search', () => {
  for (const [name, subject] of subjects)
    test(
      `${name}: finds as many states as a single-threaded search`,
      longUnless(name !== 'Paxos: two proposers' && name !== 'Raft: an election, a loss'),
      async () => {
        const { verdict, complete, uniqueStates, generatedStates } = explore(
          optionsOfSubject(subject),
        )
        // The table is so small that it has to grow many times.
        const found = await exploreInThreads(subject, { threads: 2, initialSlots: 512 })
        expect(found).toMatchObject({ verdict, complete, uniqueStates, generatedStates })
        expect(found.certainty.kind).toBe('hashed')
      },
    )

  test('also works with one thread', async () => {
    const subject = { protocol: 'raft', world: election }
    const { uniqueStates, generatedStates } = explore(optionsOfSubject(subject))
    const found = await exploreInThreads(subject, { threads: 1 })
    expect(found).toMatchObject({ verdict: 'held', uniqueStates, generatedStates })
  })

  test.for([1_000, 100_000])(
    'finds the same count if it runs single-threaded for the first %i states',
    async (aloneStates) => {
      const subject = { protocol: 'paxos-register', world: { clients: 2 } }
      const found = await exploreInThreads(subject, { threads: 2, aloneStates, initialSlots: 512 })
      expect(found).toMatchObject({ verdict: 'held', uniqueStates: 16_668 })
    },
  )

  test('finds a planted bug', async () => {
    const subject = {
      protocol: 'raft+two-votes-in-a-term',
      world: { name: 'elections', nodes: 3, bounds: { timeouts: { election: 2 } } },
    }
    const { verdict, violation } = await exploreInThreads(subject, { threads: 2 })
    expect(verdict).toBe('violated')
    expect(violation?.property).toBe('election safety')
    expect(violation?.path.length).toBeGreaterThanOrEqual(10)
  })

  test('is inconclusive if the table cannot grow or the state limit is reached', async () => {
    const subject = { protocol: 'raft', world: election }
    const full = await exploreInThreads(subject, {
      threads: 2,
      initialSlots: 512,
      maxBytes: 8_192,
    })
    expect(full).toMatchObject({ verdict: 'inconclusive', complete: false, endedBy: 'memory' })
    const bounded = {
      ...subject,
      world: { ...election, bounds: { ...election.bounds, states: 300 } },
    }
    const { verdict, uniqueStates } = await exploreInThreads(bounded, { threads: 2 })
    expect(verdict).toBe('inconclusive')
    expect(uniqueStates).toBeGreaterThanOrEqual(300)
  })

  test('can be stopped early, with partial results', async () => {
    const stop = new AbortController()
    const endless = { name: 'elections', nodes: 5, bounds: { timeouts: { election: 4 } } }
    const found = await exploreInThreads(
      { protocol: 'raft', world: endless },
      { threads: 2, signal: stop.signal, onProgress: () => stop.abort() },
    )
    expect(found).toMatchObject({ verdict: 'inconclusive', complete: false })
  })

  test('reports the error that a thread throws', async () => {
    const subject = { protocol: 'raft', world: { ...election, twins: [{ node: 7, second: [0] }] } }
    await expect(exploreInThreads(subject, { threads: 2 })).rejects.toThrow(
      'the world has no node 7: its nodes are 0 to 2',
    )
  })
})
