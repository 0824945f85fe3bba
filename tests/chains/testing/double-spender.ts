import type { Block, MiningRace, Random } from 'quorate'
import type { LoadedSubject } from './subject.ts'

/** How an attacker tries to undo a final block. */
export interface DoubleSpendPlan {
  /**
   * While the honest branch is shorter than this, the attacker keeps its own branch secret. After that, it publishes all
   * that does not yet win, and so goes on mining in public.
   */
  readonly secretBlocks: number
  /** The attacker gives up when it is further behind than this. */
  readonly maxDeficit: number
}

/** The attacker gives up once this many honest blocks are final, because a fork choice may refuse its branch for ever. */
const maxFinalBlocks = 25
/** Without the rule `final`, a block is final with six confirmations. */
const defaultFinalSteps = 5

export function randomPlan(random: Random): DoubleSpendPlan {
  const secretBlocks = random.bernoulli(0.25) ? Number.POSITIVE_INFINITY : random.below(25)
  return { secretBlocks, maxDeficit: 3 + random.below(18) }
}

export const planText = ({ secretBlocks, maxDeficit }: DoubleSpendPlan) =>
  `mines in public after ${secretBlocks} honest blocks, wins only once the payment is final, and gives up beyond a deficit of ${maxDeficit}`

/**
 * Races against one payment after another, and counts the races. As in the report, a race starts with exactly one block
 * mined in advance, and the payment is in the first block of the honest branch.
 */
export class DoubleSpender {
  races = 0
  readonly #subject: LoadedSubject
  readonly #plan: DoubleSpendPlan
  /** The last block that both branches of the current race share. */
  #fork: Block | undefined

  constructor(subject: LoadedSubject, plan: DoubleSpendPlan) {
    this.#subject = subject
    this.#plan = plan
  }

  act(race: MiningRace): 'adopt' | 'override' | 'match' | 'wait' {
    const { own, others, tip, head, view } = race
    const fork = tip.commonAncestor(head)
    if (own > 0 && fork === this.#fork) {
      const final = this.#subject.rules.final?.(head, view) ?? head.ancestor(defaultFinalSteps)
      const finalBlocks = final.height - fork.height
      if (finalBlocks > 0 && race.canOverride) return 'override'
      if (others - own > this.#plan.maxDeficit || finalBlocks > maxFinalBlocks)
        return this.#giveUp()
      return others < this.#plan.secretBlocks ? 'wait' : 'match'
    }
    if (own !== 1 || others !== 0) return this.#giveUp()
    // The report is about a chain whose difficulty has a full window.
    if (head.height < this.#subject.windowBlocks) return 'override'
    this.#fork = fork
    this.races += 1
    return 'wait'
  }

  #giveUp(): 'adopt' {
    this.#fork = undefined
    return 'adopt'
  }
}
