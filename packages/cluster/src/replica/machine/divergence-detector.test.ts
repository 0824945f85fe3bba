import { describe, expect, test } from 'vitest'
import { DivergenceDetector } from './divergence-detector.ts'
import type { HashRound, HashVote, SavedHash } from './votes.ts'

const summaryOf = (hash: number) => ({
  hash,
  keyOrder: 0,
  sizeBytes: 0,
  notPlain: undefined,
})

const vote = (member: string, hash: number, more: Partial<HashVote> = {}): HashVote => ({
  ...summaryOf(hash),
  member,
  isVoter: true,
  commandsRun: 10,
  version: 1,
  contradictedAt: 0,
  agreedAt: 0,
  witnessedAt: 0,
  hasOtherOutcomes: false,
  unvouched: [],
  mayHaveAnswered: true,
  ...more,
})

/** A replica of three, whose state after ten commands has the hash 1. */
function replica(saved: readonly SavedHash[] = [], wasClosed = false) {
  const warnings: string[] = []
  const file = { saved }
  const detector = new DivergenceDetector({
    saved,
    mayHaveAnswered: () => !wasClosed,
    onlyWarns: false,
    report: ({ level, message }) => void (level === 'warning' && warnings.push(message)),
    save: (hashes) => Object.assign(file, { saved: hashes }),
    describe: (from, to) => `commands ${from + 1} to ${to}`,
  })
  const judge = (votes: HashVote[], more: Partial<HashRound> = {}, nowMs = 0) => {
    const round = {
      commandsRun: 10,
      version: 1,
      own: summaryOf(1),
      changes: [],
      isVoter: true,
      voters: 3,
      peers: 2,
    }
    return detector.judge({ ...round, votes, isIncomplete: false, ...more }, nowMs, 2_000)
  }
  return { detector, judge, warnings, file }
}

const notPlain = { ...summaryOf(1), notPlain: 'state.x is not plain data' }

test.each<[string, HashVote[], Partial<HashRound>, string]>([
  ['one peer agrees', [vote('a', 1), vote('b', 2)], {}, 'agreed'],
  ['both peers have another state', [vote('a', 2), vote('b', 2)], {}, 'differs'],
  ['all three differ', [vote('a', 2), vote('b', 3)], {}, 'no majority'],
  ['one peer differs, and one is down', [vote('a', 2)], {}, 'no majority'],
  ['nobody answers', [], {}, 'unchecked'],
  [
    'both peers differ, but so do their replays',
    [2, 2].map((hash) => vote('a', hash, { contradictedAt: 8 })),
    {},
    'no majority',
  ],
  [
    "a peer's replay has changed to this state",
    [vote('a', 1, { contradictedAt: 8 })],
    {},
    'no majority',
  ],
  [
    'another peer confirms that replay',
    [vote('a', 1, { contradictedAt: 8 }), vote('b', 1, { witnessedAt: 8 })],
    {},
    'agreed',
  ],
  [
    'another peer has only replayed too',
    [vote('a', 1, { contradictedAt: 8 }), vote('b', 1)],
    {},
    'no majority',
  ],
  ['only a learner agrees', [vote('a', 1, { isVoter: false })], {}, 'unchecked'],
  [
    'it is a learner, and the one voter differs',
    [vote('a', 2)],
    { isVoter: false, voters: 1 },
    'differs',
  ],
  [
    'it is a learner, and one voter of three agrees',
    [vote('a', 1)],
    { isVoter: false },
    'unchecked',
  ],
  ['no state is plain data', [vote('a', 1, notPlain)], { own: notPlain }, 'unchecked'],
])('the agreement if %s', (_, votes, round, agreement) => {
  const { detector, judge } = replica()
  expect(judge(votes, round) === 'stop').toBe(agreement === 'differs')
  expect(detector.agreement).toBe(agreement)
  expect(detector.objection === undefined).toBe(['agreed', 'unchecked'].includes(agreement))
})

test('a comparison that nobody has answered stays open, and a dispute outlasts the other side', () => {
  const { detector, judge } = replica()
  expect([judge([]), judge([vote('a', 2)]), judge([])]).toEqual(['open', 'open', 'open'])
  expect(detector.agreement).toBe('no majority')
  expect(judge([vote('b', 1)])).toBe('settled')
  expect(detector.objection).toBeUndefined()
})

test('calls wait while one peer differs and the other is catching up, but not for good', () => {
  const { detector, judge } = replica()
  judge([vote('a', 1)], { commandsRun: 5 })
  expect(judge([vote('a', 2)], { isIncomplete: true }, 100)).toBe('waiting')
  expect(detector.objection).toContain('comparing')
  judge([vote('a', 2)], { isIncomplete: true }, 2_100)
  expect(detector.objection).toContain('after commands 6 to 10, and no majority agrees')
})

test('calls wait from the first vote that differs, until the silent peer has decided', () => {
  const { detector, judge } = replica()
  judge([vote('a', 1)], { commandsRun: 5 })
  const round = {
    commandsRun: 10,
    version: 1,
    own: summaryOf(1),
    isVoter: true,
    changes: [],
    voters: 3,
    peers: 2,
    isIncomplete: false,
  }
  detector.undecided({ ...round, votes: [] })
  expect(detector.objection).toBeUndefined()
  detector.undecided({ ...round, votes: [vote('a', 2)] })
  expect(detector.objection).toContain('comparing')
  judge([vote('a', 2), vote('b', 1)])
  expect(detector.objection).toBeUndefined()
})

describe('a replay that differs from the saved hash', () => {
  const replayed = (kind: SavedHash['kind']) => {
    const one = replica([{ commandsRun: 8, hash: 7, kind }])
    one.detector.replayed(8, summaryOf(1))
    return one
  }

  test('is refused, and the hash stays saved for a rollback', () => {
    const { detector, judge, file } = replayed('agreed')
    judge([], { voters: 1 })
    expect([detector.contradictedAt, detector.agreement]).toEqual([8, 'no majority'])
    expect(file.saved).toEqual([{ commandsRun: 8, hash: 7, kind: 'agreed' }])
  })

  test.each([
    ['agreed', { witnessedAt: 8 }, 'no majority'],
    ['agreed', { agreedAt: 8 }, 'agreed'],
    ['own', { witnessedAt: 7 }, 'no majority'],
    ['own', { witnessedAt: 8 }, 'agreed'],
  ] as const)('(%s) beside an equal peer with %o is: %s', (kind, evidence, agreement) => {
    const { detector, judge } = replayed(kind)
    judge([vote('a', 1, evidence)])
    expect(detector.agreement).toBe(agreement)
  })

  test.each([
    [8, true],
    [9, false],
  ])('after a replacement by command %i counts: %s', (commandsRun, counts) => {
    const { detector } = replica([{ commandsRun: 8, hash: 7, kind: 'agreed' }])
    if (commandsRun <= 8) detector.replaced(commandsRun)
    detector.replayed(8, summaryOf(1))
    if (commandsRun > 8) detector.replaced(commandsRun)
    expect(detector.contradictedAt > 0).toBe(counts)
  })
})

describe('a state that changed code has made', () => {
  const change = (fingerprint: number) => ({
    key: '1 command add',
    name: "the command 'add'",
    fingerprint,
    lastRunAt: 9,
  })
  const changes = [change(70)]
  const changed = (member: string, hash: number, more: Partial<HashVote> = {}) =>
    vote(member, hash, { unvouched: [70], ...more })

  test.each<[string, HashVote[], string]>([
    ['a peer with the logged text has it', [changed('a', 1), vote('b', 1)], 'agreed'],
    ['a learner vouches', [changed('a', 1), vote('b', 1, { isVoter: false })], 'agreed'],
    ['a peer has changed other code', [vote('a', 1, { unvouched: [71] })], 'agreed'],
    ['all have the same change', [changed('a', 1), changed('b', 1)], 'no majority'],
    ['the peer with the logged text differs', [changed('a', 1), vote('b', 2)], 'no majority'],
    [
      "that peer's own replay differs",
      [changed('a', 1), vote('b', 1, { contradictedAt: 3 })],
      'no majority',
    ],
    ['a majority has another state', [vote('a', 2), changed('b', 2)], 'differs'],
  ])('is judged if %s', (_, votes, agreement) => {
    const { detector, judge, file } = replica()
    judge(votes, { changes })
    expect(detector.agreement).toBe(agreement)
    expect(detector.vouchedAt).toBe(agreement === 'agreed' ? 10 : 0)
    expect(file.saved).toHaveLength(agreement === 'agreed' ? 1 : 0)
    if (agreement !== 'agreed') expect(detector.objection).toContain("the command 'add'")
  })

  test.each([
    [9, 'agreed'],
    [8, 'no majority'],
  ])('after a saved hash at command %i is: %s', (commandsRun, agreement) => {
    const { detector, judge } = replica([{ commandsRun, hash: 4, kind: 'own' }])
    detector.replayed(commandsRun, summaryOf(4))
    judge([changed('a', 1)], { changes })
    expect(detector.agreement).toBe(agreement)
  })

  test('does not outvote the replica that has the logged text', () => {
    const { detector, judge } = replica()
    expect(judge([changed('a', 2), changed('b', 2)])).toBe('open')
    expect(detector.objection).toContain('a has another text of a command')
  })

  test('is accepted only if every member was closed before it ran those commands', () => {
    const closed = (member: string) => changed(member, 1, { mayHaveAnswered: false })
    const agreementOf = (wasClosed: boolean, votes: HashVote[]) => {
      const { detector, judge } = replica([], wasClosed)
      judge(votes, { changes })
      return [detector.agreement, detector.isReplayRefused]
    }
    expect(agreementOf(true, [closed('a'), closed('b')])).toEqual(['agreed', false])
    expect(agreementOf(true, [closed('a')])).toEqual(['no majority', false])
    expect(agreementOf(true, [closed('a'), changed('b', 1)])).toEqual(['no majority', true])
    expect(agreementOf(false, [closed('a'), closed('b')])).toEqual(['no majority', true])
  })
})

test('a replica is a witness only of the commands that ran after it had caught up', () => {
  const { detector, judge, file } = replica()
  judge([vote('a', 1, { contradictedAt: 8 })])
  expect([detector.witnessedAt, file.saved]).toEqual([0, []])
  judge([vote('a', 2)], { commandsRun: 12 })
  expect(detector.witnessedAt).toBe(12)
})

test('the latest agreement stays saved beside a later hash', () => {
  const { detector, judge, file } = replica()
  judge([vote('a', 1)])
  detector.saveOwn(12, summaryOf(5))
  expect(file.saved.map(({ commandsRun, kind }) => [commandsRun, kind])).toEqual([
    [10, 'agreed'],
    [12, 'own'],
  ])
  judge([vote('a', 1)], { commandsRun: 11 })
  expect(file.saved.map(({ commandsRun }) => commandsRun)).toEqual([11, 12])
})

test.each<[string, Partial<HashVote>]>([
  ['the state of b differs from that of the majority after commands 1 to 10', { hash: 2 }],
  ['its properties in another order', { keyOrder: 1 }],
  ['the same state, but other results', { hasOtherOutcomes: true }],
])('a majority warns, whenever the vote arrives: %s', (message, difference) => {
  const [early, late] = [replica(), replica()]
  early.detector.hear(vote('b', 1, difference))
  expect(early.warnings).toEqual([])
  for (const { judge } of [early, late]) judge([vote('a', 1)])
  late.detector.hear(vote('b', 1, difference))
  for (const { warnings } of [early, late])
    expect(warnings).toEqual([expect.stringContaining(message)])
})

test('before the first command, a vote counts only against an agreement on its own version', () => {
  const { detector, judge, warnings } = replica()
  judge([vote('a', 1, { commandsRun: 0 })], { commandsRun: 0 })
  detector.hear(vote('b', 2, { commandsRun: 0, version: 2 }))
  expect(warnings).toEqual([])
  detector.hear(vote('b', 2, { commandsRun: 0 }))
  expect(warnings).toEqual([expect.stringContaining('before the first command')])
})
