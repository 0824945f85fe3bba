import { existsSync } from 'node:fs'
import { planOf } from '@quorate/core/experiments'
import { Recorder, type Recording } from '@quorate/core/recording'
import { describe, expect, test } from 'vitest'
import { scenarioOf, settingsOf } from '../scenario-address.ts'
import { checkClaim } from '../worker/check-claim.ts'
import type { Scene } from './lesson.ts'
import { lessons } from './lessons.ts'

const guide = new URL('../../../../docs/', import.meta.url)

function recordingOf({ scenario }: Scene): Recording {
  const recorder = new Recorder(planOf(scenarioOf(settingsOf(scenario))), {
    eventsInWindow: Number.POSITIVE_INFINITY,
  })
  recorder.advance(Number.POSITIVE_INFINITY)
  return recorder.takeWindow()
}

/** The state of a scene at one time. */
class Moment {
  readonly recording: Recording
  readonly micros: number

  constructor(recording: Recording, seconds: number) {
    this.recording = recording
    this.micros = seconds * 1_000_000
  }

  /** The latest value of a node's field, as text. */
  field(node: number, name: string): string | undefined {
    return this.recording.steps
      .filter((step) => step.node === node && step.atMicros <= this.micros)
      .flatMap(({ changes }) => changes)
      .findLast(({ field }) => field === name)?.after
  }

  get leaders(): number[] {
    return this.recording.nodeStates.flatMap((list, node) => {
      const last = list.findLast(({ atMicros }) => atMicros <= this.micros)?.summary
      return last?.standing === 'leads' ? [node] : []
    })
  }

  get decisions(): string[] {
    return this.marks('decided')
  }

  marks(kind: string): string[] {
    return this.recording.marks
      .filter((mark) => mark.kind === kind && mark.atMicros <= this.micros)
      .map(({ text }) => text)
  }

  /** The log of this node, as it is drawn. */
  log(node: number): string[] {
    let cells: string[] = []
    for (const { atMicros, firstIndex, keep, added } of this.recording.logs[node] ?? [])
      if (atMicros <= this.micros)
        cells = [
          ...cells.slice(0, keep - firstIndex + 1),
          ...added.map(({ period, text }) => `${period}:${text}`),
        ]
    return cells
  }
}

/** Checks each lesson's description of its scene, at the time of the question and at the time of the answer. */
const shown: { readonly [lesson: string]: (asked: Moment, then: Moment) => void } = {
  clocks(asked, then) {
    expect([asked.field(1, 'clock'), then.field(1, 'clock')]).toEqual(['4', '7'])
  },
  silence(asked, then) {
    const suspects = (moment: Moment) =>
      [0, 1, 2, 3, 4].map((node) => moment.field(node, 'suspects'))
    expect(new Set(suspects(asked).flatMap((text = '') => text.match(/\d/g) ?? [])).size).toBe(5)
    expect(suspects(then)).toEqual(Array(5).fill('none'))
    expect(then.recording.nodeStates.flat().every(({ condition }) => condition === 'up')).toBe(true)
  },
  'no-end'(_, then) {
    expect(then.decisions).toEqual([])
    expect(then.recording.messages.filter(({ lost }) => lost)).toEqual([])
  },
  paxos(asked, then) {
    expect(asked.decisions).toEqual(['3 decides value 0', '4 decides value 0'])
    expect(then.decisions.slice(2).sort()).toEqual(
      [0, 1, 2].map((node) => `${node} decides value 0`),
    )
  },
  'multi-paxos'(asked, then) {
    expect(asked.marks('committed')).toHaveLength(12)
    expect(then.log(0).slice(0, 12)).toEqual(asked.log(1).slice(0, 12))
    expect(then.log(0).length).toBeGreaterThan(12)
  },
  raft(asked, then) {
    expect(asked.leaders).toEqual([1, 4])
    expect([asked.field(1, 'current term'), asked.field(4, 'current term')]).toEqual(['1', '2'])
    expect(asked.log(1).slice(4)).toEqual(['1:k2=5', '1:k11→4'])
    expect(then.log(1).slice(0, 4)).toEqual(asked.log(1).slice(0, 4))
    expect(
      then
        .log(1)
        .slice(4)
        .every((cell) => cell.startsWith('2:')),
    ).toBe(true)
    expect(then.log(1)).toContain('2:k2=5')
  },
  coins(asked, then) {
    expect(asked.decisions).toEqual([])
    expect(then.decisions).toHaveLength(5)
  },
  generals(_, then) {
    expect(then.decisions).toContain('1 decides retreat')
    expect(then.decisions).toContain('0 decides attack')
  },
  'bad-weather'(asked, then) {
    const first = then.recording.marks.find(({ kind }) => kind === 'decided')
    expect(asked.decisions).toEqual([])
    expect(first?.atMicros).toBeGreaterThan(5_000_000)
    expect(new Set(then.decisions.map((text) => text.slice(1)))).toEqual(
      new Set([' decides value 1']),
    )
    expect(then.decisions).toHaveLength(4)
  },
  pbft(asked, then) {
    expect([asked.leaders, then.leaders]).toEqual([[0], [1]])
  },
  hotstuff(asked, then) {
    expect(asked.leaders).toEqual([1])
    const votes = then.recording.messages.filter(
      ({ kind, sentMicros }) => kind === 'vote' && sentMicros < then.micros - 2_000,
    )
    expect(new Set(votes.map(({ to }) => to))).toEqual(new Set([2]))
  },
  nakamoto(asked, then) {
    expect(asked.marks('block')).toContain('3 finds block 10')
    const undone = then.recording.verdicts.find(({ status }) => status === 'violated')
    expect(undone?.atMicros).toBeGreaterThan(asked.micros)
  },
}

test('there are twelve lessons, each with its own name', () => {
  expect(new Set(lessons.map(({ name }) => name)).size).toBe(12)
  expect(Object.keys(shown).sort()).toEqual(lessons.map(({ name }) => name).sort())
})

describe.for(lessons)('the lesson $name', ({ name, scene, question, claim, page }) => {
  test('describes its scene correctly', () => {
    const recording = recordingOf(scene)
    expect(scene.askSeconds).toBeLessThan(scene.answerSeconds)
    expect(scene.askSeconds * 1_000_000).toBeLessThan(recording.toMicros)
    shown[name]?.(
      new Moment(recording, scene.askSeconds),
      new Moment(recording, scene.answerSeconds),
    )
  })

  test.for(claim.checks)('$text', (check) => {
    expect(checkClaim(check)).toMatchObject({ isConfirmed: true })
  })

  test('has its answer among the choices, and its page in the guide', () => {
    expect(question.choices).toContain(question.answer)
    expect(new Set(question.choices).size).toBe(3)
    expect(existsSync(new URL(page, guide))).toBe(true)
  })
})
