import { expect, test } from 'vitest'
import { HeldFacts } from './held-facts.ts'

/** Returns a function that runs one step, and gives the facts that count after it. */
function node() {
  const held = new HeldFacts()
  return (seconds: number, state: 'idle' | 'working' | 'stalled', ...facts: string[]) => {
    held.beginStep()
    for (const fact of facts) held.hold(fact)
    return held.endStep({
      nowMicros: seconds * 1e6,
      mayReplaceEntries: state !== 'idle',
      waitsForDisk: state === 'stalled',
    })
  }
}

test('the facts of a node that replaces no entry count in their order', () => {
  expect(node()(0, 'idle', 'committed 2', 'stored 2 2')).toEqual(['committed 2', 'stored 2 2'])
})

test('a commit counts only after the write that the node awaits, however long the disk stalls', () => {
  const step = node()
  expect(step(1, 'stalled', 'committed 2')).toEqual([])
  expect(step(9, 'working', 'stored 2 1')).toEqual(['stored 2 1'])
  expect(step(9.1, 'idle', 'stored 2 2')).toEqual(['stored 2 2', 'committed 2'])
})

test('the commits of a node that is never idle count after a second', () => {
  const step = node()
  expect(step(1, 'working', 'committed 1')).toEqual([])
  expect(step(1.5, 'working', 'applied 1')).toEqual([])
  expect(step(2, 'working')).toEqual(['committed 1'])
})
