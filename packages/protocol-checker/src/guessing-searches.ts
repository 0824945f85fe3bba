import type { Job } from '@quorate/jobs/job'
import { protocolErrorText } from '@quorate/protocol-api'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import type { CheckSubject } from './check-subject.ts'
import { guessesIn, neededGuesses, possibleGuesses } from './needed-guesses.ts'
import type { RandomSearches } from './random-searches.ts'

type Stage = 'runFirstSimulations' | 'runShortTrials' | 'runTrials'

/** Searches with guessed values, which were ended because of a result that the guesses may have caused. */
export interface SetAside {
  readonly searches: RandomSearches
  /** The message of the error that ended them. Absent if they found a violation or a message storm. */
  readonly error?: string | undefined
}

/**
 * Runs the stages of the random searches. A guessed value may be one that the protocol does not allow, and what it
 * causes could hide a real bug. So if a violation, a storm or an error may come from a guess, the searches are set
 * aside, and all stages so far are repeated without guesses.
 */
export class GuessingSearches {
  /** The searches that decide the verdict. */
  current: RandomSearches
  setAside: SetAside | undefined
  readonly #subject: CheckSubject
  readonly #job: Job
  readonly #stages: Stage[] = []

  constructor(subject: CheckSubject, searches: RandomSearches, job: Job) {
    this.#subject = subject
    this.current = searches
    this.#job = job
  }

  async run(stage: Stage): Promise<void> {
    const searches = this.current
    if (this.setAside || possibleGuesses(this.#subject).size === 0) return searches[stage]()
    this.#stages.push(stage)
    const error = await this.#errorOf(() => searches[stage]())
    if (error === undefined && !(await this.#mayBlameGuess())) return
    await searches.close()
    this.setAside = { searches, error }
    this.current = searches.withoutGuesses()
    for (const repeated of this.#stages)
      if (!this.current.hasFailed && !this.#job.signal.aborted) await this.current[repeated]()
  }

  /** Catches only the errors that a protocol can cause. */
  async #errorOf(stage: () => Promise<void>): Promise<string | undefined> {
    try {
      await stoppable(stage)
      return undefined
    } catch (error) {
      const isInterruption = isCodeStopped(error) && error.stop.kind === 'interruption'
      const text = refusalText(error) ?? protocolErrorText(error)
      if (text === undefined || isInterruption || this.#job.signal.aborted) throw error
      return text
    }
  }

  async #mayBlameGuess(): Promise<boolean> {
    const { simulated, hasFailed } = this.current
    const failure = simulated.at(-1)?.failure
    if (hasFailed && !failure) return !isEmpty(await neededGuesses(this.#subject, this.current))
    // A simulation is repeated even if it needs no guess, so that the shrinker cannot make use of one.
    const runs = failure ? [failure] : simulated.flatMap(({ storm }) => storm ?? [])
    return runs.some(({ scenario }) => !isEmpty(guessesIn(this.#subject, scenario)))
  }
}

const isEmpty = (values: object) => Object.keys(values).length === 0

/** Compares names, since an error that comes from another thread has lost its class. */
function refusalText(error: unknown): string | undefined {
  const names = ['UsageError', 'ScenarioError', 'UnsoundProtocol', 'RangeError']
  return error instanceof Error && names.includes(error.name) ? error.message : undefined
}
