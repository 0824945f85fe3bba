import type { Micros, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import type { Lottery } from './lottery.ts'

/**
 * Schedules a simulator's next block from the lottery, and redraws it whenever the miners or their difficulties
 * change.
 */
export class Mining {
  /** @internal By node: whether it has ever started to mine. */
  readonly hasMined: boolean[] = []
  readonly #lottery: Lottery
  readonly #wheel: TimingWheel
  #nextBlock: ScheduledEvent | undefined = undefined
  #stale = false

  constructor(lottery: Lottery, wheel: TimingWheel) {
    this.#lottery = lottery
    this.#wheel = wheel
  }

  mine(node: NodeId, nBits: number): void {
    this.hasMined[node] = true
    if (this.#lottery.mine(node, nBits)) this.#stale = true
  }

  stop(node: NodeId): void {
    if (this.#lottery.stop(node)) this.#stale = true
  }

  verifyWork(id: string, nBits: number): boolean {
    return this.#lottery.verify(id, nBits)
  }

  /** Called after every step. Mining is memoryless, so redrawing does not bias it. */
  settle(nowMicros: Micros): void {
    if (this.#stale) this.#drawAgain(nowMicros)
  }

  #drawAgain(nowMicros: Micros): void {
    this.#stale = false
    if (this.#nextBlock !== undefined) this.#wheel.cancel(this.#nextBlock)
    this.#nextBlock = undefined
    const delay = this.#lottery.drawDelayMicros()
    if (delay === undefined || nowMicros + delay > Number.MAX_SAFE_INTEGER) return
    this.#nextBlock = this.#wheel.schedule(
      nowMicros + delay,
      queuedKind.lottery,
      0,
      0,
      0,
      undefined,
    )
  }

  /** Called at the drawn time. Returns the miner that found the block. */
  drawWinner(): NodeId {
    this.#nextBlock = undefined
    this.#stale = true
    return this.#lottery.drawWinner()
  }

  /** The winner's header, with valid work. */
  mint(node: NodeId, header: Uint8Array): Uint8Array {
    return this.#lottery.mint(header, this.#lottery.difficultyOf(node))
  }
}
