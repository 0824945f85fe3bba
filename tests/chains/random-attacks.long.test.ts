// No attack that `quorate run` can carry out may contradict the report of `quorate incentives`.
import { expect, test } from 'vitest'
import { carryOutAttacks } from './testing/attacks.ts'
import { contradictions } from './testing/contradictions.ts'
import { reportOn } from './testing/subject.ts'
import { subjects } from './testing/subjects.ts'

const counts = { pace: 24, payments: 8, rewards: 8 }
/** A long window needs long runs. */
const countsForLongWindows = { pace: 4, payments: 4, rewards: 2 }

test.each(Object.entries(subjects))(
  'no random attack contradicts the report on %s',
  async (_, subject) => {
    const attacks = await carryOutAttacks(
      subject,
      subject.windowBlocks > 500 ? countsForLongWindows : counts,
      1,
    )
    expect(contradictions(attacks, await reportOn(subject))).toEqual([])
  },
)
