import type { Random } from '@quorate/primitives/random'
import type { AnyNode, Output } from '@quorate/protocol-api'
import { deliver, kindOf, type LocalEvent, localEvent, restart, sync } from '../node/local-event.ts'
import { interruptSends } from './interrupted-sends.ts'
import type { PreparedLie } from './lies.ts'
import type { MadeMove, Run } from './run.ts'
import type { Runner } from './runner.ts'

/** The probability that a node crashes before a record is durable, for each record. */
const crashBeforeSync = 0.05
/** The probability that a crashed node does not restart at once, if its role lets it stay down. */
const stayDownRate = 0.4
/** Where a crash that loses messages can break safety: the probability of a crash right after a node has sent some. */
const crashAfterSending = 0.08
/** The probability that a crash there loses any. */
const interruptionRate = 0.8

/** Makes the moves of the current run, each with the syncs that follow it. Each returns whether it happened. */
export class Moves<N extends AnyNode> {
  run: Run
  /** The slot whose disk waits for `finishSlowDisk`; −1 if there is none. */
  slowDisk = -1
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #onMove: (run: Run, slot: number) => void
  readonly #losesWithSender: boolean

  constructor(runner: Runner<N>, random: Random, onMove: (run: Run, slot: number) => void) {
    this.run = runner.initial
    this.#runner = runner
    this.#random = random
    this.#onMove = onMove
    this.#losesWithSender = runner.setup.lossWithSender?.affectsSafety === true
  }

  /** A move that costs nothing, such as a delivery. */
  free(slot: number, event: LocalEvent, lie?: string): boolean {
    const { run } = this
    const { decision, highestIndex } = run
    if (run.isOver || !this.#runner.move(run, slot, event, this.#random.below(1024), lie))
      return false
    const { outputs, replies, sent } = (run.last as MadeMove).outcome
    const isNew = (output: Output) =>
      output.kind === 'committed'
        ? output.index > highestIndex
        : output.kind !== 'restored' && (output.kind !== 'decided' || decision === 0)
    // An output comes at once, but without a reply nobody sees a new decision before the disk has synced.
    this.#sync(slot, replies.length > 0 || !outputs.some(isNew))
    if (this.#losesWithSender && sent.length > 0 && this.#random.bernoulli(crashAfterSending))
      this.crash(slot)
    return true
  }

  /** A timeout, a fault or a request. */
  costly(slot: number, event: LocalEvent): boolean {
    this.run.cost += 1
    if (this.free(slot, event)) return true
    this.run.cost -= 1
    return false
  }

  /** Delivers a lie to a correct node, which need not be the one for which it was made. */
  tell({ envelope, change }: PreparedLie, to: number): boolean {
    if (!this.#runner.isCorrect(to)) return false
    const addressed = this.#runner.setup.world.envelopes.readdressed(envelope, to)
    return this.free(to, localEvent(deliver, addressed), change)
  }

  /**
   * For safety, a node that is down is no different from one outside the group, so it restarts at once. But if its
   * role lets it stay down, some runs must show that the others make progress without it.
   */
  crash(slot: number): boolean {
    const events = () => this.#runner.ownEvents(this.run, slot)
    const crashes = events().filter((event) => kindOf(event) === 'crash')
    if (crashes.length === 0 || !this.costly(slot, this.#random.pick(crashes))) return false
    if (this.#losesWithSender && this.#random.bernoulli(interruptionRate))
      interruptSends(this.#runner, this.run, slot, this.#random)
    const mayStayDown = this.#runner.setup.roleFaults?.stayingDown(this.run.locals).includes(slot)
    if (mayStayDown && this.#random.bernoulli(stayDownRate)) return true
    if (events().includes(localEvent(restart, 0))) this.free(slot, localEvent(restart, 0))
    return true
  }

  get isDiskBusy(): boolean {
    return this.slowDisk >= 0 && this.#hasUnsynced(this.slowDisk)
  }

  /** The node with the slow disk crashes, or syncs at last. */
  finishSlowDisk(): void {
    const slot = this.slowDisk
    this.slowDisk = -1
    if (slot < 0 || !this.#hasUnsynced(slot)) return
    if (!(this.#random.bernoulli(0.7) && this.crash(slot))) this.#sync(slot, false)
  }

  #sync(slot: number, mayLoseWrites: boolean): void {
    const { run } = this
    const waits = mayLoseWrites && slot === this.slowDisk
    while (!waits && !run.isOver && this.#hasUnsynced(slot)) {
      if (mayLoseWrites && this.#random.bernoulli(crashBeforeSync) && this.crash(slot)) return
      if (!this.#runner.move(run, slot, localEvent(sync, 0), 0)) break
    }
    this.#onMove(run, slot)
  }

  #hasUnsynced(slot: number): boolean {
    return this.#runner.node(slot).stateOf(this.run.locals[slot] as number).unsynced.length > 0
  }
}
