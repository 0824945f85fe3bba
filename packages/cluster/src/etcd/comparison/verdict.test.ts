import { expect, test } from 'vitest'
import { verdictOf } from './verdict.ts'

// Each letter is the hash of one node, and `-` is no answer. The verdict is node 0's.
test.each([
  ['a', [0], { kind: 'agreed' }],
  ['aab', [0, 1, 2], { kind: 'agreed' }],
  ['baa', [0, 1, 2], { kind: 'corrupt', majority: [1, 2] }],
  ['ab', [0, 1], { kind: 'disputed', differing: [1] }],
  ['ab-', [0, 1, 2], { kind: 'disputed', differing: [1] }],
  ['abc', [0, 1, 2], { kind: 'disputed', differing: [1, 2] }],
  ['aabb', [0, 1, 2, 3], { kind: 'disputed', differing: [2, 3] }],
  ['baa--', [0, 1, 2, 3, 4], { kind: 'disputed', differing: [1, 2] }],
  ['aa---', [0, 1, 2, 3, 4], { kind: 'inconclusive' }],
  // Learners are judged, but do not judge.
  ['abb', [0], { kind: 'agreed' }],
  ['bba', [2], { kind: 'corrupt', majority: [2] }],
  ['a--b', [0, 1, 2], { kind: 'inconclusive' }],
])('the hashes %s, with the voters %j', (letters, voters, verdict) => {
  const answers = [...letters].map((hash, node) => [node, hash] as const)
  expect(verdictOf(0, voters, new Map(answers.filter(([, hash]) => hash !== '-')))).toEqual(verdict)
})
