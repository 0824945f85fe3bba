import { setTimeout as sleep } from 'node:timers/promises'
import type { MachineCoordinator } from './machine-coordinator.ts'

/** The pause after a comparison that has not vouched for the state. */
const retryMs = 2

/**
 * Holds back the answers of a running replica that has another text of a command than the log asks for, as one has
 * during a deployment. Each answer waits for a comparison, in which a peer with the logged text vouches for the state.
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

  /** Whether a result needs `objectionToResult`. The comparison that covers it may have ended before the call did. */
  get mustCheckResults(): boolean {
    const { onlyWarns, rounds } = this.#coordinator
    return !onlyWarns && (rounds.hasUnvouchedChanges || rounds.hasSeenOtherOutcomes)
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
    const { machine, rounds } = this.#coordinator
    // Without a number, the result has come with a snapshot.
    const number = machine.history.numberOf(seed)
    if (!(await this.vouched())) return this.reason
    if (number === undefined || (await this.#track(rounds.hasSameOutcome(number)))) return undefined
    return "a peer has computed another result, since this replica has another text of a command. Give the machine a new version if a command's result changes"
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

  #compareUntil(isDone: () => boolean): Promise<boolean> {
    const coordinator = this.#coordinator
    const { detector, rounds } = coordinator
    const deadlineMs = performance.now() + coordinator.timeoutMs
    const compare = async () => {
      for (let attempt = 0; !isDone(); attempt += 1) {
        const isDisputed = detector.agreement === 'no majority' || detector.agreement === 'differs'
        if (isDisputed || !coordinator.isRunning || performance.now() > deadlineMs) return false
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
