import { expect, test } from 'vitest'
import { parseReplicaFact, ReplicaFacts } from './replica-facts.ts'

/** Each step is a node's letter, and a fact, `crash` or `emptied`. A fact with `!` comes after a peer's message, and one with `=` at the time of the last. */
function violationOf(script: string, facts = new ReplicaFacts()): string | undefined {
  let nowMicros = 0
  for (const step of script.split(', ')) {
    const [node, text] = [step.slice(0, 1), step.slice(2)]
    if (text === 'crash') facts.crashed(node)
    else if (text === 'emptied') facts.forget(node)
    else {
      if (!text.endsWith('=')) nowMicros += 1
      const when = { nowMicros, sameChangeMicros: 0 }
      const fact = parseReplicaFact(text.replace(/[!=]/, ''))
      const violation = fact
        ? facts.note(node, fact, text.endsWith('!'), when)
        : facts.noteLeader(node, BigInt(text.replace('leader ', '')))
      if (violation) return `${node} ${violation.why}`
    }
  }
  return undefined
}

test.each([
  ['a applied 1 x, b applied 1 y', 'b applied index 1 with the hash y, but a has reported x'],
  ['a applied 1 x, a crash, a applied 1 y', 'but it had earlier reported x'],
  ['a committed 5, a committed 4', 'a had committed index 5, and then went back to 4'],
  ['a applied 5, a applied 4', 'went back to 4'],
  ['a stored 5 1, a committed 4, a stored 3 1', 'up to index 4, but now its log ends at 3'],
  // The follower never learned of the commit.
  [
    'a stored 5 1, b stored 5 1, a committed 5, b crash, b stored 4 1',
    'up to index 5, but after its restart its log ends at 4',
  ],
  ['a stored 10 1, a committed 10, a stored 10 2', 'it had committed index 10 with term 1'],
  ['a stored 10 1, b stored 11 2, a applied 10, a crash, a stored 10 2', 'with term 1'],
  ['a stored 10 2, a committed 10, a stored 12 1', 'it had committed index 10 with term 2'],
  ['a stored 12 1, a committed 10, b stored 8 2', 'a had committed index 10 before that term'],
  // Only a knows of the commit, and b's log is long enough.
  ['a stored 12 3, b stored 12 3, a committed 12, b crash, b stored 14 2', 'entry 12 of term 3'],
  ['a stored 12 3, b stored 12 3, a committed 12, b stored 14 2', 'at index 14 in term 2'],
  [
    'a stored 9 3, a stored 12 3, b stored 12 3, a committed 10, b stored 14 2',
    'entry 10 of term 3',
  ],
  ['a stored 10 1, b stored 3 1, a committed 10, b leader 2', 'its log ends at index 3'],
  ['a stored 10 2, b stored 12 1, a committed 10, b leader 3', 'its log ends in term 1'],
])('%s is a violation', (script, why) => {
  expect(violationOf(script)).toContain(why)
})

test.each([
  'a applied 1 x, a applied 1 x, b applied 1, b applied 2 y',
  'a committed 5, a applied 5, a crash, a committed 0, a applied 1',
  // A deposed leader drops entries that were never committed.
  'a stored 9 1, a committed 3, b stored 5 2, b committed 5, a stored 3 1, a stored 4 2',
  // It crashed while it dropped entries, which another leader committed later.
  'a stored 5 1, b stored 5 1, a crash, b committed 5, a stored 2 1',
  'a stored 5 1, a committed 5, a crash, a emptied, a stored 0 0',
  // Figure 8 of the Raft paper: the entry of term 2 is committed in term 4, and the leader of term 3 lacks it.
  'a stored 2 2, b stored 1 1, c stored 3 4, a committed 2, b leader 3, b stored 2 3',
  'a stored 12 3, b stored 12 3, a committed 12, b crash, b stored 14 4',
  // The committed entries may all be of term 2, and the leader of term 4 has more of that term.
  'a stored 12 3, b stored 12 3, a committed 10, c leader 4, b stored 11 2',
  // It reports the commit before the entry that has replaced its own.
  'a stored 10 1, b stored 10 2, a committed 10, a stored 10 2=, a stored 11 2',
  'a stored 5 1, b stored 5 1, a committed 5, b leader 2, b stored 6 2',
  'a stored 5 1, a committed 5, b leader 2',
  'a stored 5 1, a committed 5, a crash, a emptied, a stored 0 0, a leader 2, a stored 1 2',
])('%s is none', (script) => {
  expect(violationOf(script)).toBeUndefined()
})

test.each(['stored 5', 'stored 5 x', 'committed 5 x', 'applied -1', 'applied 5 two words'])(
  '%s is malformed',
  (text) => {
    expect(parseReplicaFact(text)).toBeUndefined()
  },
)

const applying = (hashOf: (index: number) => string) =>
  Array.from({ length: 20 }, (_, index) => `a applied ${index} ${hashOf(index)}`).join(', ')

test.each([
  ['a stored 5 1, a committed 5, a crash, a stored 6 1!', 'a did not report "stored" before'],
  ['a stored 5 1, a committed 5, a crash, a committed 5!', 'a did not report "stored" before'],
  ['a stored 5 1, a committed 5, a crash, a applied 0, a stored 5 1', undefined],
  ['a stored 5 1, a committed 5, a crash', undefined],
  ['a stored 1 9, a committed 9', 'no node has stored more than 1'],
  [applying(() => 'undefined'), 'the hash was undefined at all 20 indexes'],
  [applying(String), undefined],
])('%s leaves the doubt: %s', (script, doubt) => {
  const facts = new ReplicaFacts()
  violationOf(script, facts)
  const doubts = facts.evidence.flatMap(({ undecided }) => undecided ?? [])
  expect(doubts).toEqual(doubt ? [expect.stringContaining(doubt)] : [])
})
