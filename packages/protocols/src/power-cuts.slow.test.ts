import { longUnless } from '@quorate/primitives/testing/long-tier'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'

/** All nodes lose power after this many milliseconds, and again a little later. A disk write takes 5 ms. */
function cutAfter(protocol: string, nodes: number, ms: number) {
  const plan = planOf({
    protocol,
    nodes,
    seed: ms,
    disk: '5ms',
    clients: 2,
    thinkTime: '200ms',
    for: '5s',
    faults: [`crash:all@${ms}ms+3ms`, `crash:all@${100 + ms}ms+3ms`],
  })
  const { verdict, because } = new Experiment(plan).complete().report(0)
  return { ms, verdict, because }
}

// In a small cluster every write matters, and a single node has no peer to recover from.
for (const [protocol, nodes] of ['pbft', 'tendermint', 'hotstuff'].flatMap((protocol) =>
  [1, 2, 3, 4].map((nodes) => [protocol, nodes] as const),
))
  test(
    `${protocol} recovers with ${nodes} nodes after a power cut between any two writes`,
    longUnless(nodes <= 2),
    () => {
      for (let ms = 1; ms <= 30; ms += 1) {
        expect(cutAfter(protocol, nodes, ms)).toEqual({ ms, verdict: 'held', because: undefined })
      }
    },
  )
