import {
  type Counterexample,
  explore,
  replayCounterexample,
  worldOptions,
} from '@quorate/model-checker'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { catalogue } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { recordCounterexample } from './counterexample-recording.ts'

test.for(catalogue.filter(({ worlds }) => worlds?.length))(
  'a path of $name becomes a recording',
  (protocol) => {
    const world = protocol.worlds?.[0] as CheckWorld
    const broken = { nodes: [], message: 'far enough' }
    // An invariant that fails after some states gives a path in any world.
    const seen = new Set<string>()
    const short = (nodes: ReadonlyMap<number, object>) => {
      const hashes = [...nodes].map(([id, node]) => [id, protocol.node.state.hash(0, { ...node })])
      return seen.add(hashes.join()).size > 3 ? broken : undefined
    }
    const invariants = [{ property: 'short', broken: short }]
    const steps = explore({ ...worldOptions(protocol, world), invariants }).violation?.path ?? []
    const found = {
      protocol: protocol.name,
      world,
      property: 'short',
      steps,
    } as unknown as Counterexample
    const replay = replayCounterexample(found)
    expect(() => recordCounterexample(found, replay)).toThrow('short holds at the end')

    const recording = recordCounterexample(found, { ...replay, broken })
    expect(steps.length).toBeGreaterThan(0)
    expect(recording.steps).toHaveLength(steps.length + 1)
    expect(recording.verdicts.at(-1)).toMatchObject({ status: 'violated', events: [steps.length] })
    for (const { received, node, atMicros } of recording.steps)
      if (received !== undefined)
        expect(recording.messages[received]).toMatchObject({ to: node, arrivesMicros: atMicros })
  },
)
