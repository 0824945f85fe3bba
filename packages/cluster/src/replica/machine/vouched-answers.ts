import { setTimeout as sleep } from 'node:timers/promises'
import type { MachineCoordinator } from './machine-coordinator.ts'
import type { OutcomeComparison, Span } from './outcome-exchange.ts'

/** The pause before the peers are asked again. */
const retryMs = 2
const maxRetryMs = 100

/**
 * Holds back the answers of a running replica that has another text of a command than the log asks for, as one has
 * during a deployment. A peer with the logged text must have the same result, or vouch for the state that is read.
 */
export class VouchedAnswers {
  readonly #coordinator: MachineCoordinator
  readonly #track: <Result>(work: Promise<Result>) => Promise<Result>

  /** @param track makes a replica that closes wait for the work */
  constructor(
    coordinator: MachineCoordinator,
    track: <Result>(work: Promise<Result>) => Promise<Result>,
  ) {
    this.#coordinator = coordinator
    this.#track = track
  }

  /** Whether the current state must not be shown yet. */
  get mustWait(): boolean {
    return !this.#coordinator.onlyWarns && this.#coordinator.rounds.hasUnvouchedChanges
  }

  /** Why a wait has failed. */
  get reason(): string {
    const { detector, machine } = this.#coordinator
    if (detector.objection !== undefined) return detector.objection
    return this.mustWait
      ? detector.describeUnvouched(machine.changes.list())
      : "this replica's state was replaced before a peer had vouched for it"
  }

  /** Resolves to true once something has vouched for the commands that have run so far, and to false if nothing does. */
  async vouched(): Promise<boolean> {
    const { detector, machine } = this.#coordinator
    const { changes } = machine
    const { lastRunAt } = changes
    // If a snapshot or a peer replaces the state, later comparisons say nothing about those commands.
    const isReplaced = () => machine.changes !== changes
    const isVouched = await this.#compareUntil(
      () => isReplaced() || detector.vouchedAt >= lastRunAt,
    )
    return isVouched && !isReplaced()
  }

  /** Why the caller must not get this replica's result of the entry with this seed; undefined once a peer confirms it. */
  async objectionToResult(seed: number): Promise<string | undefined> {
    const { machine, onlyWarns } = this.#coordinator
    const to = machine.history.numberOf(seed)
    // Without a number, the result has come with a snapshot.
    if (onlyWarns || to === undefined) return undefined
    const compare = () => this.#track(this.#compareOutcomes({ from: to - 1, to }))
    let comparison = await compare()
    // When the majority's text changes, each replica has run some entries with another text, and none is certain.
    if (comparison?.isSame && !comparison.isCertain) {
      if (!(await this.vouched())) return this.reason
      comparison = await compare()
    }
    if (comparison?.isSame) return undefined
    return comparison
      ? "this replica has another text of a command, and a peer has computed another result. Give the machine a new version if a command's result changes"
      : 'this replica has another text of a command, and no peer confirms its result'
  }

  /**
   * Calls `read` on a state for which something has vouched. A later state would not do, since a command may have
   * overwritten a wrong value. So `read` runs whenever the state is hashed, until one of those hashes is confirmed.
   * @returns undefined if nothing vouches
   */
  async read<Value>(read: () => Promise<Value>): Promise<{ readonly value: Value } | undefined> {
    const { changes, detector, machine, rounds } = this.#coordinator
    const values = new Map<number, Promise<Value>>()
    const readIfHashed = () => {
      if (values.has(machine.commandsRun) || !rounds.hashes.current) return
      const value = read()
      value.catch(() => {})
      values.set(machine.commandsRun, value)
    }
    let vouched: Promise<Value> | undefined
    changes.on('hash', readIfHashed)
    await this.#compareUntil(() => {
      // A replacement of the state also ends the wait, and then no earlier value counts.
      vouched = this.mustWait ? values.get(detector.vouchedAt) : read()
      if (vouched === undefined) readIfHashed()
      return vouched !== undefined
    }).finally(() => changes.off('hash', readIfHashed))
    return vouched && { value: await vouched }
  }

  async #compareOutcomes(span: Span): Promise<OutcomeComparison | undefined> {
    const coordinator = this.#coordinator
    const deadlineMs = performance.now() + coordinator.timeoutMs
    for (let pauseMs = retryMs; ; pauseMs = Math.min(2 * pauseMs, maxRetryMs)) {
      const comparison = await coordinator.rounds.outcomes.compare(span)
      if (comparison || !coordinator.mayHearFromPeers || performance.now() > deadlineMs)
        return comparison
      await sleep(pauseMs)
    }
  }

  #compareUntil(isDone: () => boolean): Promise<boolean> {
    const coordinator = this.#coordinator
    const { detector, rounds } = coordinator
    const deadlineMs = performance.now() + coordinator.timeoutMs
    const compare = async () => {
      for (let attempt = 0; !isDone(); attempt += 1) {
        const isDisputed = detector.agreement === 'no majority' || detector.agreement === 'differs'
        if (isDisputed || !coordinator.mayHearFromPeers || performance.now() > deadlineMs)
          return false
        if (attempt > 0) await sleep(retryMs)
        await coordinator.compare()
      }
      return true
    }
    rounds.waitingAnswers += 1
    return this.#track(compare()).finally(() => {
      rounds.waitingAnswers -= 1
    })
  }
}
