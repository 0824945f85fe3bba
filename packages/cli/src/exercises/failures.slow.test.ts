import { Job } from '@quorate/jobs/job'
import { checkStage } from '@quorate/teaching/exercises/check-stage'
import { type Exercise, loadExercise } from '@quorate/teaching/exercises/exercise'
import { expect, test } from 'vitest'
import { failedText } from './stage-text.ts'
import { type Edit, without } from './testing/edits.ts'
import { solvedExercise, withCases } from './testing/solved-exercise.ts'

async function failureOf(exercise: Exercise, stage: number) {
  const result = await checkStage(exercise, stage, new Job())
  if (result.kind !== 'failed') return expect.unreachable(`the stage was ${result.kind}`)
  const { replay } = result.run
  const recording = replay.kind === 'recording' ? replay.record() : undefined
  return { ...result, recording, text: failedText('', result, exercise).replace(/\s+/g, ' ') }
}

/** A Raft exercise without rules, and with only one kind of case. */
async function withoutRules(kind: string, ...edits: Edit[]): Promise<Exercise> {
  return { ...withCases(await loadExercise(solvedExercise('raft', edits)), kind), rules: [] }
}

const echo: Edit = ['this.matchIndex.set(from, matched)', 'this.sendEntries(from)']

test.each([
  {
    failure: 'an unreached goal',
    stage: 3,
    edit: ['copies >= this.majority()', 'false'],
    says: /expects that a node executes an entry.*node 0: leader.*log \[a:1\], commitIndex 0/,
  },
  {
    failure: 'an impossible opening',
    stage: 4,
    edit: without('    this.resetHeartbeatTimer()\n'),
    says: /the heartbeat timer of node 0 should fire next.*node 0: leader.*no timer running/,
  },
  {
    failure: 'an exception in an opening',
    stage: 3,
    edit: ['this.votes.add(from)', 'this.votes.push(from)'],
    says: /node 0: this.votes.push is not a function.*node 0: candidate/,
  },
  {
    failure: 'a Map that is used as an array',
    stage: 3,
    edit: ['this.matchIndex.set(peer, 0)', 'this.matchIndex[peer] = 0'],
    says: /does not declare state.matchIndex.1.*use get and set.*node 0: candidate/,
  },
  {
    failure: 'an opening whose messages never stop',
    stage: 3,
    edit: echo,
    says: /still sending after 500 messages.*node 0: leader/,
  },
] satisfies { failure: string; stage: number; edit: Edit; says: RegExp }[])(
  '$failure shows a run and the states, and records the run for the lab',
  async ({ stage, edit, says }) => {
    const { text, recording } = await failureOf(await withoutRules('world', edit), stage)
    expect(text).toMatch(says)
    expect(text).toMatch(/node 0 times out \(election\)/)
    expect(recording?.steps.length).toBeGreaterThan(3)
    expect(recording?.verdicts.at(-1)?.status).toBe('violated')
  },
)

test('a simulation that stalls is drawn, and the lab replays its scenario', async () => {
  const exercise = await withoutRules('scenario', ['copies >= this.majority()', 'false'])
  const { text, run } = await failureOf(exercise, 3)
  expect(text).toMatch(/at the end node 0: .* commitIndex 0.* receives appendEntries/)
  expect(run.replay.kind).toBe('run')
})

test('a simulation whose messages never stop is drawn, and its end is recorded for the lab', async () => {
  const twice: Edit = [echo[0], `${echo[1]}; ${echo[1]}`]
  const { text, recording } = await failureOf(await withoutRules('scenario', twice), 1)
  expect(text).toMatch(/stopped after [\d,]+ events.* receives appendEntries/)
  expect(recording?.steps.length).toBeGreaterThan(100)
  expect(recording?.verdicts).toMatchObject([{ status: 'violated' }])
})

test('a broken rule is shown in a counterexample if a world has one', async () => {
  const exercise = await loadExercise(solvedExercise('raft', [without('isFree && ')]))
  const { text, run } = await failureOf(exercise, 2)
  expect(text).toContain('rule 2.1 Grant a vote only if the request has your current term')
  expect(text).toContain('election safety: A term has at most one leader.')
  expect(text).toMatch(/nodes \d and \d are both leaders of term 1.*receives requestVote/)
  expect(run.replay.kind).toBe('counterexample')
})

test('a random walk that breaks a rule is shrunk', async () => {
  const edit = without('if (ballot < this.promised) return')
  const exercise = await loadExercise(solvedExercise('paxos', [edit]))
  const { brokenRule, recording } = await failureOf(exercise, 7)
  expect(brokenRule?.rule).toBe('4.2')
  expect(recording?.steps.length).toBeLessThan(15)
})

test('the full check reports a violation with its run', async () => {
  const edit: Edit = ['this.accepts.size < this.majority()', 'false']
  const { text } = await failureOf(await loadExercise(solvedExercise('paxos', [edit])), 8)
  expect(text).toMatch(/A value is chosen only when a majority.* receives accepted.*At the end/)
})
