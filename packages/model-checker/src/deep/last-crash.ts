import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { kindOf, localEvent, restart } from '../node/local-event.ts'
import { interruptSends } from './interrupted-sends.ts'
import { packetOf, type Run } from './run.ts'
import type { Runner } from './runner.ts'

/** The probability that a move which sends messages is the moment of the crash. */
const momentRate = 0.15
const lossRate = 0.8
const restartRate = 0.3

/**
 * Ends a copy of a run with a crash, before the network is healed. The rounds seldom crash a node while its messages
 * are in flight, and mostly restart it at once. That is enough for safety, but progress may depend on both.
 */
export class LastCrash<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  /** The current run right after one of its nodes has sent messages. */
  #moment: Run | undefined = undefined

  constructor(runner: Runner<N>, random: Random) {
    this.#runner = runner
    this.#random = random
  }

  /** Is called after each move. */
  noteMove(run: Run): void {
    if (run.isOver || !run.last?.outcome.sent.length || !this.#random.bernoulli(momentRate)) return
    this.#moment = run.copy()
  }

  /**
   * A copy of the run at one of its moments, followed by a crash or by the loss of a crashed node's messages.
   * Undefined if the world allows neither there.
   */
  variantOf(whole: Run): Run | undefined {
    const runner = this.#runner
    const random = this.#random
    const { world, lossWithSender } = runner.setup
    const run = this.#moment ?? (random.bernoulli(0.1) ? runner.initial : whole).copy()
    this.#moment = undefined
    if (run.isOver) return undefined
    run.pending = runner.inFlight(run).map((one) => packetOf(one, world.envelopes.from(one)))
    const { depth } = run
    const isDown = (node: number) => !runner.isUp(run, node)
    const sender = run.last && random.bernoulli(0.7) ? run.last.slot : random.pick(world.nodes)
    if (!world.nodes.some(isDown) || random.bernoulli(0.7)) this.#crash(run, sender)
    for (const node of world.nodes.filter(isDown)) {
      if (lossWithSender && random.bernoulli(lossRate)) interruptSends(runner, run, node, random)
      const mayRestart = !run.isOver && runner.ownEvents(run, node).includes(localEvent(restart, 0))
      if (mayRestart && random.bernoulli(restartRate))
        runner.move(run, node, localEvent(restart, 0), random.below(1024))
    }
    return run.depth > depth ? run : undefined
  }

  #crash(run: Run, slot: number): void {
    const crashes = this.#runner.ownEvents(run, slot).filter((event) => kindOf(event) === 'crash')
    if (crashes.length > 0) this.#runner.move(run, slot, this.#random.pick(crashes), 0)
  }
}
