import { expect, test } from 'vitest'
import { CaptionedRun } from '../../testing/captioned-run.ts'
import { Entry, type RaftMessage } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'
import { raftPresentation } from './raft.presentation.ts'

test('the captions report an isolated leader, and do not change with each heartbeat', () => {
  const run = new CaptionedRun({
    protocol: 'raft',
    nodes: 5,
    network: 'wan',
    seed: 39,
    clients: 2,
    reads: 0,
    thinkTime: '250ms',
    for: '7s',
    faults: ['partition:0,1|2,3,4@2.2s+3s'],
  })

  run.until(3_790)
  const [, first, , third, second] = run.summaries.values()
  expect(first).toMatchObject({ status: 'leader', period: { name: 'term', number: 1 } })
  expect(first?.tally).toEqual({ what: 'acknowledgements', from: [0, 1], needed: 3 })
  expect(second).toMatchObject({ status: 'leader', period: { name: 'term', number: 2 } })
  expect(second?.tally?.from.toSorted()).toEqual([2, 3, 4])
  expect(third).toMatchObject({ role: 'follows', follows: 4, timer: 'election' })
  const log = raftPresentation.log?.(run.experiment.world.alive().get(1) as Raft)
  expect(log).toMatchObject({ firstIndex: 1, lastIndex: 6, committedIndex: 4 })
  expect(log?.cell(1)).toEqual({ period: 1, text: 'no-op' })
  expect(log?.cell(4)).toEqual({ period: 1, text: 'k5=3' })

  run.until()
  expect(run.captions.map(({ title, reason }) => `${title} ${reason}`)).toMatchInlineSnapshot(`
    [
      "Nobody leads yet. Each server waits for a random time. The first to time out becomes a candidate.",
      "Server 1 starts a pre-vote. It asks who would vote for it, and starts a new term only if a majority would.",
      "Server 1 asks for votes in term 1. It needs three of five votes to become leader.",
      "Server 1 leads term 1. It starts with a no-op entry. Once three of five have that entry, all earlier entries are committed too.",
      "Server 1 leads term 1. A write is committed once three of five servers have it on disk.",
      "The leader has lost its majority. Server 1 still leads term 1, but can reach only two of five: nothing it writes can commit. The others will soon time out and elect a new leader.",
      "Server 4 starts a pre-vote. It asks who would vote for it, and starts a new term only if a majority would. Server 1 still leads term 1, but can reach only two of five: nothing it writes can commit.",
      "Server 4 asks for votes in term 2. It needs three of five votes to become leader. Server 1 still leads term 1, but can reach only two of five: nothing it writes can commit.",
      "Two leaders, one majority. Server 4 commits in term 2. Server 1 still leads term 1, but can reach only two of five: nothing it writes can commit.",
      "Server 4 leads term 2. It continues without servers 0 and 1: three of five are enough.",
      "Server 4 leads term 2. A write is committed once three of five servers have it on disk.",
    ]
  `)
})

test('the captions report membership changes and leadership transfers', () => {
  const run = new CaptionedRun({
    protocol: 'raft',
    nodes: 5,
    network: 'wan',
    seed: 4,
    membershipChanges: true,
    chaos: true,
    for: '20s',
  }).until(5_000)
  const reasons = run.captions.map(({ reason }) => reason)
  expect(reasons).toContain(
    'The membership is changing from 0, 1, 2, 3 and 4 to 0, 1, 3 and 4: until that is committed, both majorities must agree.',
  )
  expect(reasons).toContain(
    'It is transferring leadership to server 3, and accepts no more writes.',
  )
  expect(reasons.length).toBeLessThan(20)
})

test('the captions report a paused leader, a Byzantine server and a cluster that is down', () => {
  const run = new CaptionedRun({
    protocol: 'raft',
    nodes: 5,
    seed: 4,
    clients: 1,
    thinkTime: '100ms',
    byzantine: ['3=silent'],
    allowExcessFaults: true,
    for: '5s',
    faults: ['pause:leader@2s+1s', 'crash:all@4s'],
  })
  const warning = ' Server 3 does not follow the protocol, and Raft has no defence against that.'
  expect(run.until(2_100).now).toBe(
    `The leader is paused. Server 0 still leads term 1, as far as it knows. The others will soon time out and elect a new leader.${warning}`,
  )
  expect(run.until().now).toBe(
    `Every server is down. What was committed is safe on their disks.${warning}`,
  )
})

test('each message has a one-line summary', () => {
  const summaryOf = (message: RaftMessage) => raftPresentation.message(message).text
  const vote = { lastLogIndex: 4, lastLogTerm: 1, transfer: false }
  expect(summaryOf({ kind: 'requestVote', term: 2, ...vote })).toBe('asks for a vote in term 2')
  expect(summaryOf({ kind: 'requestVoteReply', term: 2, granted: true })).toBe(
    'votes for it in term 2',
  )
  const append = { term: 2, prevLogIndex: 4, prevLogTerm: 1, leaderCommit: 4, round: 1 }
  const entry = Entry({ term: 2, content: { kind: 'noOp' } })
  const beat = raftPresentation.message({ kind: 'appendEntries', ...append, entries: [] })
  expect(beat).toEqual({ kind: 'heartbeat', period: 2, text: 'still leads term 2' })
  const carries = raftPresentation.message({
    kind: 'appendEntries',
    ...append,
    entries: [entry, entry],
  })
  expect(carries).toEqual({ kind: 'data', period: 2, text: 'sends entries 5 to 6' })
})
