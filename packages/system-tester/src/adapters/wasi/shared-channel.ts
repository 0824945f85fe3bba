import { StringDecoder } from 'node:string_decoder'
import type { StepInput } from '../../index.ts'

/** The words at the start of the memory. */
const word = { commands: 0, hasStep: 1, lineLength: 2, reportLength: 3, isHarnessTurn: 4 }
const clocksOffset = 32
const lineOffset = 48
const reportsOffset = 1 << 16
const capacityBytes = 1 << 18

/**
 * The memory through which a step and its reports pass. Messages between threads would cost more than most steps.
 * The reports stay here until the step ends, and the harness can still read the log of a step that never does.
 */
export class SharedChannel {
  readonly memory: SharedArrayBuffer
  readonly #words: Int32Array
  readonly #clocks: Float64Array
  readonly #line: Buffer
  readonly #reports: Buffer
  readonly #decoder = new StringDecoder()

  constructor(memory = new SharedArrayBuffer(capacityBytes)) {
    this.memory = memory
    this.#words = new Int32Array(memory, 0, clocksOffset / 4)
    this.#clocks = new Float64Array(memory, clocksOffset, 2)
    this.#line = Buffer.from(memory, lineOffset, reportsOffset - lineOffset)
    this.#reports = Buffer.from(memory, reportsOffset)
  }

  // The harness's end.

  /** Returns false if the line may not fit. */
  putStep({ monotonicMicros, wallMicros, line }: StepInput): boolean {
    if (line !== undefined && 3 * line.length > this.#line.length) return false
    this.#clocks[0] = monotonicMicros
    this.#clocks[1] = wallMicros
    this.#words[word.lineLength] = line === undefined ? -1 : this.#line.write(line)
    Atomics.store(this.#words, word.hasStep, 1)
    return true
  }

  /** Wakes the thread, for a step here or a message on its port. */
  announceCommand(): void {
    Atomics.add(this.#words, word.commands, 1)
    Atomics.notify(this.#words, word.commands)
  }

  /** Blocks until the thread hands over its reports, and returns whether it has. */
  awaitTurn(maxMs: number): boolean {
    const isTurn = () => Atomics.load(this.#words, word.isHarnessTurn) === 1
    if (!isTurn()) Atomics.wait(this.#words, word.isHarnessTurn, 0, maxMs)
    return isTurn()
  }

  /** Resolves when `awaitTurn` is worth another try. */
  async nextTurn(maxMs: number): Promise<void> {
    await Atomics.waitAsync(this.#words, word.isHarnessTurn, 0, maxMs).value
  }

  takeReports(): string {
    const text = this.#decoder.write(
      this.#reports.subarray(0, Atomics.exchange(this.#words, word.reportLength, 0)),
    )
    Atomics.store(this.#words, word.isHarnessTurn, 0)
    // Only a thread with more to report is waiting for this.
    Atomics.notify(this.#words, word.isHarnessTurn)
    return text
  }

  // The thread's end.

  get commands(): number {
    return Atomics.load(this.#words, word.commands)
  }

  get hasStep(): boolean {
    return Atomics.load(this.#words, word.hasStep) === 1
  }

  awaitCommandAfter(count: number): void {
    Atomics.wait(this.#words, word.commands, count)
  }

  takeStep(): StepInput {
    const length = this.#words[word.lineLength] as number
    const line = length < 0 ? undefined : this.#line.toString('utf8', 0, length)
    Atomics.store(this.#words, word.hasStep, 0)
    return {
      monotonicMicros: this.#clocks[0] as number,
      wallMicros: this.#clocks[1] as number,
      line,
    }
  }

  putReport(text: string): void {
    for (let rest = Buffer.from(text); ; ) {
      while (Atomics.load(this.#words, word.isHarnessTurn) === 1)
        Atomics.wait(this.#words, word.isHarnessTurn, 1)
      const length = Atomics.load(this.#words, word.reportLength)
      const copied = rest.copy(this.#reports, length)
      Atomics.store(this.#words, word.reportLength, length + copied)
      if (copied === rest.length) return
      rest = rest.subarray(copied)
      this.handOver()
    }
  }

  handOver(): void {
    Atomics.store(this.#words, word.isHarnessTurn, 1)
    Atomics.notify(this.#words, word.isHarnessTurn)
  }
}
