import type { MiningRace, Random } from 'quorate'
import { type Attacker, attackedRun, combined } from './attacked-run.ts'
import { DoubleSpender, planText, randomPlan } from './double-spender.ts'
import { randomTimestamps } from './random-timestamps.ts'
import type { LoadedSubject } from './subject.ts'

/** How often one attacker undid a final block. */
export interface DoubleSpends {
  readonly attacker: Attacker
  /** A race that the end of its run cut short counts as lost. */
  readonly races: number
  readonly wins: number
}

/** The shares for which the report has a chance. */
const hashShares = [0.75, 0.4, 0.6, 0.3, 0.45, 0.2, 0.51, 0.1]

/** An attacker stops after this many wins, or after this many blocks beyond the warm-ups. */
const maxWins = 12
const budgetBlocks = 3_000

/** Lets `count` random attackers try to undo final blocks. */
export function doubleSpends(
  subject: LoadedSubject,
  count: number,
  random: Random,
): DoubleSpends[] {
  return Array.from({ length: count }, (_, index) =>
    attackPayments(subject, hashShares[index % hashShares.length] as number, random.split(index)),
  )
}

function attackPayments(subject: LoadedSubject, hashShare: number, random: Random): DoubleSpends {
  const plan = randomPlan(random)
  const timestamps = random.bernoulli(0.4) ? [randomTimestamps(random)] : []
  let spender = new DoubleSpender(subject, plan)
  const act = (race: MiningRace) => spender.act(race)
  const racing = { policy: { act }, description: planText(plan) }
  const attacker = { ...combined(racing, ...timestamps), hashShare }
  const { windowBlocks } = subject
  let [races, wins, leftBlocks] = [0, 0, budgetBlocks]
  // A run ends when an honest node undoes a final block, so each run has at most one win.
  while (leftBlocks > 0 && wins < maxWins) {
    spender = new DoubleSpender(subject, plan)
    const run = attackedRun(subject, attacker, {
      seed: random.below(2 ** 30),
      until: windowBlocks + leftBlocks,
      properties: ['the head extends the finalised block'],
    }).complete()
    races += spender.races
    if (!run.report(0).properties.some(({ witness }) => witness)) break
    wins += 1
    leftBlocks -= run.decisions - windowBlocks
  }
  return { attacker, races, wins }
}
