import type { StateSummary } from '../values/hash.ts'
import type { Steps } from '../values/steps.ts'
import type { HashRounds } from './hash-rounds.ts'
import type { MachineParts } from './machine-parts.ts'
import { hashingState } from './state-hashes.ts'
import { StateReader } from './state-readers.ts'

/** A replica is idle if no command has run between two checks. */
const checkMs = 100
/** A large state with a command every second would be hashed all the time. So these hashes have a budget of CPU time. */
const budgetShare = 0.05
const maxBudgetMs = 2_000

/**
 * Saves a hash of the latest state when the replica is idle or stops. The next start then has a hash for the end of its
 * log, which decides whether a new release has changed the result.
 */
export class EndHashes {
  readonly #parts: MachineParts
  readonly #rounds: HashRounds
  readonly #timer = setInterval(() => void this.#check(), checkMs).unref()
  #commandsAtLastCheck = 0
  #budgetMs = maxBudgetMs
  #isHashing = false
  #isStopped = false

  constructor(parts: MachineParts, rounds: HashRounds) {
    this.#parts = parts
    this.#rounds = rounds
  }

  /** To be called once no further command can run. */
  async close(): Promise<void> {
    clearInterval(this.#timer)
    this.#isStopped = true
    const { machine, file } = this.#parts
    const { answerRecord, detector, hashes } = this.#rounds
    if (this.#maySave) {
      detector.saveOwn(machine.commandsRun, await (hashes.current ?? hashes.take()).reader.result())
      answerRecord.closed()
    }
    await file.close()
  }

  get #maySave(): boolean {
    const { detector, hasUnvouchedChanges } = this.#rounds
    return detector.isUndisputed && !hasUnvouchedChanges && this.#parts.machine.commandsRun > 0
  }

  async #check(): Promise<void> {
    const { commandsRun } = this.#parts.machine
    const { detector, hashes } = this.#rounds
    const isIdle = commandsRun === this.#commandsAtLastCheck
    this.#commandsAtLastCheck = commandsRun
    this.#budgetMs = Math.min(maxBudgetMs, this.#budgetMs + budgetShare * checkMs)
    if (!isIdle || this.#isHashing || !this.#maySave || detector.hasSaved(commandsRun)) return
    if (this.#budgetMs <= 0 && !hashes.current) return
    this.#isHashing = true
    const summary = await (hashes.current?.reader.result() ?? this.#hashWhileIdle())
    this.#isHashing = false
    const isCurrent = this.#parts.machine.commandsRun === commandsRun && !this.#isStopped
    if (summary && isCurrent && this.#maySave) detector.saveOwn(commandsRun, summary)
  }

  async #hashWhileIdle(): Promise<StateSummary | undefined> {
    const { machine } = this.#parts
    const { commandsRun } = machine
    const { hashes } = this.#rounds
    const reader = new StateReader(this.#hashingWhileIdle())
    const summary = await reader.result()
    this.#budgetMs -= reader.costMs
    if (summary && machine.commandsRun === commandsRun && !hashes.current)
      hashes.offer(reader as StateReader<StateSummary>, summary)
    return summary
  }

  /** Commands do not wait for this walk. The walk is abandoned as soon as a command runs. */
  *#hashingWhileIdle(): Steps<StateSummary | undefined> {
    const { machine } = this.#parts
    const { commandsRun, state, version } = machine
    const steps = hashingState(state, version)
    while (machine.commandsRun === commandsRun && machine.state === state && !this.#isStopped) {
      const step = steps.next()
      if (step.done) return step.value
      yield
    }
    return undefined
  }
}
