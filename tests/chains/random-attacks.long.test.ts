// No attack that `quorate run` can carry out may contradict the report of `quorate incentives`.
import { expect, test } from 'vitest'
import { carryOutAttacks } from './testing/attacks.ts'
import { contradictions } from './testing/contradictions.ts'
import { answersIn, knownAnswers } from './testing/known-answers.ts'
import { reportOn } from './testing/subject.ts'
import { subjects } from './testing/subjects.ts'

const counts = { pace: 24, payments: 8, rewards: 8 }
/** A long window needs long runs. */
const countsForLongWindows = { pace: 4, payments: 4, rewards: 2 }

test.each(Object.entries(subjects))(
  'the report on %s has the known answers, and no random attack contradicts it',
  async (name, subject) => {
    const report = await reportOn(subject)
    const {
      failures = [],
      undoesFinal = true,
      threshold,
    } = knownAnswers[name as keyof typeof subjects]
    expect(answersIn(report)).toEqual({ failures, undoesFinal })
    if (threshold) expect(Math.abs((report.thresholds.share ?? 0) - threshold)).toBeLessThan(0.0101)
    const attacks = await carryOutAttacks(
      subject,
      subject.windowBlocks > 500 ? countsForLongWindows : counts,
      1,
    )
    expect(contradictions(attacks, report)).toEqual([])
  },
)
