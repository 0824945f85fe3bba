import { decisionMonitors } from '@quorate/properties/specification/decision-monitors'
import { RunningMonitor } from '@quorate/properties/specification/running-monitor'
import { expect, test } from 'vitest'
import type { Observation } from './history.ts'
import { standardMonitorHistory } from './monitor-history.ts'

function historyOf(property: keyof ReturnType<typeof decisionMonitors>) {
  const monitor = new RunningMonitor(decisionMonitors(() => undefined, [])[property], {})
  return standardMonitorHistory([monitor], { nodes: [0, 1], byzantine: [], trueMicros: undefined })
}

function decision(node: number, byte: number): Observation {
  const value = Uint8Array.of(byte)
  return {
    node,
    received: undefined,
    sent: [],
    outputs: [{ kind: 'decided', value }],
    replies: [{ request: { client: 0, sequence: 1 }, outcome: { kind: 'done', result: value } }],
  }
}

test('only steps with the same node and the same value share their next history', () => {
  const { initial, after, identity, always } = historyOf('agreement')
  const decided = after(initial, decision(0, 1))
  expect(after(initial, decision(0, 1))).toBe(decided)
  expect(identity.equal(after(initial, decision(1, 1)), decided)).toBe(false)
  expect(always[0]?.broken(after(decided, decision(1, 1)))).toBeUndefined()
  expect(always[0]?.broken(after(decided, decision(1, 2)))?.nodes).toEqual([0, 1])
})

test('a step whose next history is known still counts as examined', () => {
  const { initial, after, always } = historyOf('replies match the decision')
  after(initial, decision(0, 1))
  expect(always[0]?.examined?.(after(initial, decision(0, 1))).text).toBe('2 replies and 2 outputs')
})
