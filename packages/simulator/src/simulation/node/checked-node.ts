import type {
  LogPosition,
  Micros,
  NodeId,
  Outcome,
  Output,
  RequestId,
  Type,
} from '@quorate/protocol-api'
import { checkMessage, checkOutput, checkReply } from '@quorate/protocol-api/contract/host-calls'
import { checkMatches } from '@quorate/protocol-api/contract/schema/mismatch'
import { SimulatedNode } from './simulated-node.ts'

/** A node whose timers fire this often at one instant is assumed to be in an endless loop. */
const maxTimeoutsPerInstant = 1_000

/**
 * The host of a user's protocol, whose types may never have been checked. It checks every argument
 * during the call, while the stack still shows the line that made it. Otherwise a wrong value would
 * fail much later, somewhere in the simulator. The built-in protocols do not pay for these checks.
 */
export class CheckedNode extends SimulatedNode {
  /** A broadcast sends the same message many times. */
  #checkedMessage: unknown = undefined
  #instantMicros: Micros = 0
  #timeoutsAtInstant = 0

  override send(to: NodeId, message: unknown): void {
    this.#checkMessage(to, message)
    super.send(to, message)
  }

  override sendEagerly(to: NodeId, message: unknown): void {
    this.#checkMessage(to, message)
    super.sendEagerly(to, message)
  }

  #checkMessage(to: NodeId, message: unknown): void {
    if (message !== undefined && message === this.#checkedMessage) return
    checkMessage(this.simulator.options.node.schema.message as Type<unknown>, to, message)
    this.#checkedMessage = message
  }

  override persist(record: unknown): LogPosition {
    checkMatches(this.simulator.options.node.schema.record as Type<unknown>, record, 'record')
    return super.persist(record)
  }

  override output(event: Output): void {
    checkOutput(event)
    super.output(event)
  }

  override reply(request: RequestId, outcome: Outcome): void {
    checkReply(request, outcome, this.nodes.length)
    super.reply(request, outcome)
  }

  override replyEagerly(request: RequestId, outcome: Outcome): void {
    checkReply(request, outcome, this.nodes.length)
    super.replyEagerly(request, outcome)
  }

  override timeout(timer: number): void {
    const { nowMicros } = this.simulator
    this.#timeoutsAtInstant = nowMicros === this.#instantMicros ? this.#timeoutsAtInstant + 1 : 1
    this.#instantMicros = nowMicros
    super.timeout(timer)
  }

  override setTimer(timer: string, delay: Micros): void {
    super.setTimer(timer, delay)
    if (this.#timeoutsAtInstant < maxTimeoutsPerInstant || Math.round(delay) > 0) return
    throw new RangeError(
      `setTimer('${timer}', ${delay}) is called repeatedly, so time never advances: the delay must be at least 1 microsecond`,
    )
  }
}
