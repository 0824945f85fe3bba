import type { Random } from '@quorate/primitives/random'
import { kindOfCommand } from '@quorate/properties/specification/own-commands'
import { type AnyNode, finish, mix } from '@quorate/protocol-api'
import { argumentOf, kindOf, type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import type { Moves } from './moves.ts'
import type { Runner } from './runner.ts'

/** The timeouts and requests with which the rounds of the current run begin. Each returns whether it happened. */
export class RoundEvents<N extends AnyNode> {
  readonly #runner: Runner<N>
  readonly #random: Random
  readonly #moves: Moves<N>
  /** Determines which timer a node prefers, so that all nodes fire the same one. */
  #timerSalt = 0

  constructor(runner: Runner<N>, random: Random, moves: Moves<N>) {
    this.#runner = runner
    this.#random = random
    this.#moves = moves
  }

  drawPreferredTimer(): void {
    this.#timerSalt = this.#random.nextUint32()
  }

  /** A timer fires or a block is found. An opening may also have left the node down. */
  timeOut(slot: number, isWanted: (event: LocalEvent) => boolean = () => true): boolean {
    const salt = this.#random.bernoulli(0.9) ? this.#timerSalt : this.#random.nextUint32()
    const rankOf = (event: LocalEvent) => finish(mix(salt, event))
    return this.#runner
      .ownEvents(this.#moves.run, slot)
      .filter((event) => kindOf(event) !== 'crash' && kindOf(event) !== 'sync')
      .sort((left, right) => rankOf(left) - rankOf(right))
      .some((event) => isWanted(event) && this.#moves.costly(slot, event))
  }

  submit(slot: number, client?: number): boolean {
    const runner = this.#runner
    const { run } = this.#moves
    const { commands } = runner.setup.world
    const open: number[] = []
    for (let i = 0; i < commands.length; i += 1) {
      const isOfClient = client === undefined || commands[i]?.request.client === client
      if (isOfClient && runner.maySubmit(run, i, slot)) open.push(i)
    }
    if (open.length === 0 || (runner.setup.clients && this.#random.bernoulli(0.5)))
      return this.#submitChosen(slot)
    // Requests of one kind are interchangeable, so the first one is preferred.
    const command = this.#random.bernoulli(0.4) ? (open[0] as number) : this.#random.pick(open)
    return this.#moves.costly(slot, localEvent(propose, command))
  }

  /** Submits a request of the same kind as another. */
  submitLike(slot: number, other: LocalEvent): boolean {
    const { world } = this.#runner.setup
    const { run } = this.#moves
    const kindAt = (index: number) => kindOfCommand(world.asked(index).command)
    const command = [...world.commands.keys()].find(
      (i) => kindAt(i) === kindAt(argumentOf(other)) && this.#runner.maySubmit(run, i, slot),
    )
    return command === undefined
      ? this.submit(slot)
      : this.#moves.costly(slot, localEvent(propose, command))
  }

  /** Whether the node in a slot is down, or would refuse a request without sending a message. */
  refuses(slot: number, request: LocalEvent): boolean {
    const { run } = this.#moves
    if (!this.#runner.isUp(run, slot)) return true
    const [first] = this.#runner.outcomes(run, slot, request)
    return (
      first?.sent.length === 0 && first.replies.some(({ outcome }) => outcome.kind === 'refused')
    )
  }

  /** Whether the node in a slot is up, and would send messages for a request instead of answering it at once. */
  startsWork(slot: number, request: LocalEvent): boolean {
    const { run } = this.#moves
    if (!this.#runner.isUp(run, slot)) return false
    const outcomes = this.#runner.outcomes(run, slot, request)
    return outcomes.some(({ sent, replies }) => sent.length > 0 && replies.length === 0)
  }

  /** Clients mostly wait for their replies, and mostly ask a node that takes the request. */
  #submitChosen(slot: number): boolean {
    const runner = this.#runner
    const random = this.#random
    const { run } = this.#moves
    const { clients } = runner.setup
    if (!clients || !runner.isUp(run, slot)) return false
    const mayGiveUp = random.bernoulli(0.3)
    const open = clients
      .enabled(run.history)
      .filter(
        ({ event, givesUp }) =>
          (mayGiveUp || !givesUp) && runner.maySubmit(run, argumentOf(event), slot),
      )
    if (open.length === 0) return false
    const { event } = random.pick(open)
    return !(this.refuses(slot, event) && random.bernoulli(0.9)) && this.#moves.costly(slot, event)
  }
}
