import { expect, test } from 'vitest'
import { queuedKind } from '../event-queue/queued-kind.ts'
import { TimingWheel } from '../event-queue/timing-wheel.ts'
import { Backlog, type BacklogSummary, stormDescription } from './backlog.ts'
import type { Packet } from './packets.ts'

const kinds = ['ask', 'vote']
const packetOf = (kind: number, hash: number) => ({ kind, hash }) as Packet

/** One `ask` is in the network, and the votes wait in the inbox of node 0. */
function backlogOf(nodes: number, votes: number, hashOf: (index: number) => number): Backlog {
  const wheel = new TimingWheel()
  wheel.schedule(1, queuedKind.deliver, 0, 1, 0, packetOf(0, 0))
  const inboxes = Array.from({ length: nodes }, (_, node) => {
    const waiting = node === 0 ? votes : 0
    const arrival = (_: unknown, i: number) => ({ from: 1, packet: packetOf(1, hashOf(i)) })
    return { waiting, waitingMessages: () => Array.from({ length: waiting }, arrival) }
  })
  return new Backlog(wheel, inboxes, kinds)
}

test('many duplicates are a storm, which names their kind', () => {
  const backlog = backlogOf(3, 20_000, (index) => index % 10)
  expect(backlog.inspect(20_001)).toBe(true)
  expect(stormDescription(backlog.storm as BacklogSummary)).toMatch(
    /^'vote' messages multiply: 20,000 of them were in flight, mostly duplicates/,
  )
})

test('retransmissions to a paused node are no storm, since timeouts caused them', () => {
  const backlog = backlogOf(3, 20_000, () => 0)
  backlog.inputs = 20_000
  expect(backlog.inspect(20_001)).toBe(false)
})

test('distinct messages are a storm only once they fill the memory', () => {
  expect(backlogOf(3, 100_000, (index) => index).inspect(100_001)).toBe(false)
  expect(backlogOf(3, 1_001_000, (index) => index).inspect(1_001_001)).toBe(true)
})

test('a large cluster may have several messages in flight on every link', () => {
  expect(backlogOf(1000, 5_000_000, () => 0).inspect(5_000_001)).toBe(false)
})
