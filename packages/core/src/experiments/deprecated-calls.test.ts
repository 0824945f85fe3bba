import { expect, test } from 'vitest'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import { withDrawnSettings } from './scenario/drawn-settings.ts'
import { shrink } from './shrinking/shrinking.ts'

// The API of earlier releases, which must keep working.

const plan = planOf({ protocol: 'raft', nodes: 3, for: '2s', thinkTime: '100ms' })

test('the network isolates a single node, and lists the neighbours of each', () => {
  const { network } = new Experiment(plan).world
  expect(network.neighbours).toEqual([
    [1, 2],
    [0, 2],
    [0, 1],
  ])
  const cut = network.isolate(0)
  expect([network.connected(1, 0), network.connected(1, 2)]).toEqual([false, true])
  network.heal(cut)
  expect(network.connected(1, 0)).toBe(true)
})

test('observers can read the time', () => {
  const { world } = new Experiment(plan).complete()
  expect(world.observers.nowMicros).toBe(2_000_000)
})

test('the wheel counts pending events, and exposes the last popped event', () => {
  const { wheel } = new Experiment(plan).world
  const before = wheel.pending
  const timer = wheel.addTimer(90, 1, 2, 3, 'timer')
  wheel.setTimer(timer, 3_600_000_000)
  wheel.schedule(1, 91, 4, 5, 6, 'event')
  wheel.cancel(wheel.schedule(2, 92, 0, 0, 0, 'cancelled'))
  expect(wheel.pending).toBe(before + 2)
  const popped: unknown[][] = []
  while (wheel.pop()) popped.push([wheel.kind, wheel.node, wheel.a, wheel.b, wheel.payload])
  expect(popped).toHaveLength(before + 2)
  expect(popped).toContainEqual([90, 1, 2, 3, 'timer'])
  expect(popped).toContainEqual([91, 4, 5, 6, 'event'])
  expect(wheel.pending).toBe(0)
})

test('a node accepts a message in parts or as a packet', () => {
  const message = { kind: 'requestVoteReply', term: 7, granted: false }
  const [inParts, asPacket] = [new Experiment(plan).world, new Experiment(plan).world]
  const packet = asPacket.transmission.packetOf(message)
  inParts.hostOf(0).arriveMessage(1, message, packet.hash, 0)
  asPacket.hostOf(0).arriveMessage(1, packet)
  expect(inParts.hostOf(0).node).toMatchObject({ currentTerm: 7 })
  expect(inParts.trace.hash).toBe(asPacket.trace.hash)
})

test('a plan without the fields that were added later gives the same run', () => {
  const { timedInterventions: _, ...earlier } = plan
  expect(new Experiment(earlier).complete().world.trace.hash).toBe(
    new Experiment(plan).complete().world.trace.hash,
  )
})

test('limits keep their earlier names', () => {
  // The @deprecated name of `maxOperations`.
  const experiment = new Experiment(plan, { mostOperations: 5 }).complete()
  expect(experiment.clients.served?.reachedLimit).toBe(5)
  const failing = withDrawnSettings({ protocol: 'raft+vote-not-persisted', chaos: true, seed: 2 })
  // The @deprecated name of `maxEvents`.
  expect(shrink(failing, { maximumEvents: 1 })?.complete).toBe(false)
})
