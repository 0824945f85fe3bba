import type { AnyNode } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { ReplicasCatchUp } from './replicas-catch-up.ts'

type State = AnyNode & { readonly executed: number; readonly parts: number | undefined }
type Step = readonly [second: number, node: number, executed: number | 'crash', parts?: number]

/** Node 0 has executed 9 entries and node 1 none when the steps begin. A stall may last 2 s. */
function violationOf(steps: readonly Step[], settledSeconds = 0): string | undefined {
  const checker = new ReplicasCatchUp<State>(
    { settledMicros: settledSeconds * 1e6 },
    { executed: (node) => node.executed, transferred: (node) => node.parts, allowedMicros: 2e6 },
  )
  const all: Step[] = [[0, 0, 9], [0, 1, 0], ...steps]
  for (const [second, node, executed, parts] of all) {
    const moment = { event: second, timeMicros: second * 1e6 }
    if (executed === 'crash') checker.crashed(node)
    else checker.stepped(node, { executed, parts } as State, moment)
  }
  checker.finished()
  return checker.violation?.message
}

const stuck: Step = [5, 1, 0]

test('a long stall is a violation, whether it ends or not', () => {
  const message = 'node 1 was behind, and stayed at position 0 for 5.00 s once the faults were over'
  expect(violationOf([stuck])).toBe(message)
  expect(violationOf([stuck, [6, 1, 9]])).toBe(message)
})

test('a stall counts only from the end of the faults', () => {
  expect(violationOf([stuck], 4)).toBeUndefined()
})

test('execution and state transfer both count as progress', () => {
  const seconds = [1, 2, 3, 4, 5, 6]
  expect(violationOf(seconds.map((second) => [second, 1, second]))).toBeUndefined()
  expect(violationOf(seconds.map((second) => [second, 1, 0, second]))).toBeUndefined()
})

test('a replica is not behind one that is down', () => {
  expect(violationOf([[1, 0, 'crash'], stuck])).toBeUndefined()
})
