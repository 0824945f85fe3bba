import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { pbftCheckers } from './checks/pbft.invariants.ts'
import { ofKind, ScriptedReplicas } from './testing/scripted-replicas.ts'

describe('kill -9 of all replicas', () => {
  test('preserves a view change: a replica does not return to a view that it has left', () => {
    const replicas = new ScriptedReplicas()
    for (const id of [1, 2, 3]) replicas.ask(id, 'a', 1, 1)
    replicas.timeout(1, 'viewChange')
    replicas.crash(1)
    replicas.restart(1)
    expect(replicas.node(1).view).toBe(1)
    expect(replicas.node(1).changing).toBe(true)
    expect(replicas.inFlight.filter(ofKind('viewChange')).length).toBeGreaterThan(0)
  })

  test('lets the primary resume, and never use a sequence number twice', () => {
    const replicas = new ScriptedReplicas()
    replicas.askAll('a', 1, 1)
    replicas.drop()
    for (const id of replicas.nodes) replicas.crash(id)
    for (const id of replicas.nodes) replicas.restart(id)
    replicas.askAll('b', 2, 1)
    replicas.letTimePass(3_000)
    for (const id of replicas.nodes) expect(replicas.ran(id)).toEqual(['a', 'b'])
  })

  test('at any moment, with slow disks, undoes nothing that any replica has executed', () => {
    fc.assert(
      fc.property(fc.nat(2 ** 31), (seed) => {
        const random = new Random(seed)
        const checkers = [
          ...pbftCheckers({ nodes: [0, 1, 2, 3], parameters: {}, byzantine: new Set() }),
          new StateMachineSafety(),
        ]
        const replicas = new ScriptedReplicas({
          autoSync: false,
          checkers,
          parameters: { checkpointInterval: 2, logWindow: 4, maxBatch: 2 },
        })
        for (let round = 1; round <= 6; round += 1) {
          for (const id of replicas.living.keys()) {
            for (const client of [1, 2, 3]) replicas.ask(id, `${client}.${round}`, client, round)
          }
          for (let step = random.below(150); step > 0; step -= 1) takeRandomStep(replicas, random)
          for (const id of replicas.nodes) replicas.crash(id)
          replicas.drop()
          for (const id of replicas.nodes) replicas.restart(id)
        }
        expect(replicas.violation).toBeUndefined()
        replicas.askAll('last', 9, 1)
        replicas.letTimePass(60_000)
        expect(replicas.violation).toBeUndefined()
        for (const id of replicas.nodes) expect(replicas.ran(id)).toContain('last')
      }),
      { numRuns: scaled(30) },
    )
  })
})

/** Takes one random step: delivers or drops a message, syncs a disk, or fires a timer. */
function takeRandomStep(replicas: ScriptedReplicas, random: Random): void {
  const id = random.below(replicas.nodes.length)
  const kind = random.weighted([20, 2, 8, 0.5, 0.5])
  if (kind === 0) replicas.deliver(({ to }) => to === id)
  else if (kind === 1) replicas.drop(({ to }) => to === id && random.bernoulli(0.2))
  else if (kind === 2) replicas.sync(id)
  else {
    const timer = kind === 3 ? 'viewChange' : 'status'
    if (replicas.host(id).timers.has(timer)) replicas.timeout(id, timer)
  }
}
