import { addAll } from '@quorate/protocol-api'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  mine,
  propose,
  restart,
  sync,
  timeout,
} from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'

/** A global state, as far as the rest of a run without bounds depends on it. */
export interface Situation {
  /** The local state in each slot. */
  readonly locals: readonly number[]
  readonly inFlight: readonly number[]
  /** The id of the history. Only the clients and the goals of a protocol's own specification need it. */
  readonly history?: number
  /** The crashed nodes that never restart. Default: those that the protocol's roles let stay down. */
  readonly stayingDown?: readonly number[] | undefined
}

/** The crashed nodes without which a declared goal must be reached from this state. */
export function stayingDownForGoals<N extends AnyNode>(
  { roleFaults, toleratedCrashes }: SearchSetup<N>,
  locals: readonly number[],
): readonly number[] {
  return (roleFaults ?? toleratedCrashes)?.stayingDown(locals) ?? []
}

export function situationOf<N extends AnyNode>(
  { nodes }: SearchSetup<N>,
  space: StateSpace<N>,
  state: number,
): Situation {
  return {
    locals: nodes.map((_, slot) => space.local(state, slot)),
    inFlight: space.inFlight(state),
    history: space.history(state),
  }
}

/** An event that may come when nothing is in flight: a timer, a block, or a client's retry. */
export interface Turn {
  readonly slot: number
  readonly event: LocalEvent
  /** Set if this client of the world's `clients` chooses the request. */
  readonly client?: number
}

/** A step of a fair run, and the local state in each slot after it. */
export interface ContinuedStep extends Turn {
  readonly outcome: StepOutcome
  readonly locals: readonly number[]
  readonly history: number
}

/**
 * What the world's `clients` do in a fair run.
 * - `finish`: they start nothing new, and soon stop repeating a request.
 * - `retry`: they start nothing new, and repeat a request for as long as any timer is set.
 * - `continue`: they also send new commands for that long.
 */
export type ClientBehaviour = 'finish' | 'retry' | 'continue'

/** A client gives up on a request only after this many timeouts, or once no timer is set. */
const giveUpTimeouts = 8
/** The history keeps every request, so a client that is refused for ever must stop at some point. */
const maxRequestsPerClient = 60
/** A client that never stops backs off by this factor instead, so that it outlasts a long lease with few requests. */
const backoffFactor = 1.25

/**
 * A run without faults and without bounds. Byzantine nodes are silent. Crashed nodes restart, unless crashes are
 * permanent or the situation lets them stay down. Messages are delivered in FIFO order, and disks sync. The caller
 * chooses the turns.
 */
export class FairRun<N extends AnyNode> {
  readonly locals: number[]
  history: number
  /** The error that the protocol threw. */
  thrown: string | undefined = undefined
  /** Called for each step that has an effect, and for each delivery. */
  onStep: ((step: ContinuedStep) => void) | undefined = undefined
  /** Selects the outcome of a step that draws random numbers, and a client's new command. */
  choose: (outcomes: number) => number = () => 0
  readonly #setup: SearchSetup<N>
  readonly #queue: number[]
  readonly #stayingDown: readonly number[]
  readonly #behaviour: ClientBehaviour
  #timeouts = 0
  /** By client: the value of `#timeouts` at its latest request. */
  readonly #askedAt: number[] = []
  /** By client: the requests that count against `maxRequestsPerClient`. */
  readonly #requests: number[] = []

  constructor(
    setup: SearchSetup<N>,
    { locals, inFlight, history = 0, stayingDown }: Situation,
    behaviour: ClientBehaviour = 'finish',
  ) {
    this.#behaviour = behaviour
    this.history = history
    this.#setup = setup
    this.locals = [...locals]
    this.#queue = [...inFlight]
    this.#stayingDown = stayingDown ?? setup.roleFaults?.stayingDown(locals) ?? []
  }

  /** Performs the next delivery, sync or restart. Returns false if there is none. */
  bringAbout(): boolean {
    return this.#restartOne() || this.#deliverNext() || this.#syncOne()
  }

  isEnabled(turn: Turn): boolean {
    const { slot, event } = turn
    if (kindOf(event) === 'propose') return this.#isUp(slot) && this.#eventsOf(turn).length > 0
    return this.#node(slot)
      .ownEvents(this.locals[slot] as number)
      .includes(event)
  }

  take(turn: Turn): void {
    const { slot, client } = turn
    const events = this.#eventsOf(turn)
    const event = events[events.length > 1 ? this.choose(events.length) : 0] as LocalEvent
    if (client !== undefined) {
      const isAfterBackoff =
        this.#behaviour !== 'finish' && this.#askedAt[client] !== this.#timeouts
      this.#askedAt[client] = this.#timeouts
      this.#requests[client] = isAfterBackoff ? 1 : (this.#requests[client] ?? 0) + 1
    } else if (kindOf(event) === 'timeout') this.#timeouts += 1
    const outcomes = this.#node(slot).step(this.locals[slot] as number, event)
    const outcome = outcomes[outcomes.length > 1 ? this.choose(outcomes.length) : 0] as StepOutcome
    const { next, sent, outputs, replies } = outcome
    const before = this.locals[slot] as number
    const hasEffect = next !== before || sent.length + outputs.length + replies.length > 0
    this.thrown = outcome.thrown
    this.locals[slot] = next
    this.#setup.globalClock?.advance(this.#setup.nodes, this.locals, slot, before)
    addAll(this.#queue, sent)
    const { specification, histories } = this.#setup
    if (specification && histories && this.thrown === undefined) {
      const received = kindOf(event) === 'deliver' ? argumentOf(event) : -1
      this.history = histories.after(this.history, this.#node(slot).self, received, outcome)
    }
    // A step that reads the clock and does nothing might do something later.
    if (
      hasEffect ||
      kindOf(event) === 'deliver' ||
      (kindOf(event) === 'propose' && outcome.readsClock)
    )
      this.onStep?.({ slot, event, outcome, locals: [...this.locals], history: this.history })
  }

  /** The events among which a turn chooses. */
  #eventsOf({ slot: server, event, client }: Turn): LocalEvent[] {
    if (client === undefined) return [event]
    const { clients } = this.#setup
    const askedAt = this.#askedAt[client] ?? 0
    const mayBackOff = this.#behaviour !== 'finish' && this.#timeouts > askedAt
    if (!clients || (!mayBackOff && this.#requests[client] === maxRequestsPerClient)) return []
    const hasTimers = this.locals.some(
      (local, slot) =>
        this.#isCorrect(slot) &&
        this.#node(slot)
          .ownEvents(local)
          .some((one) => kindOf(one) === 'timeout'),
    )
    const mayGiveUp = !hasTimers || this.#timeouts - askedAt >= giveUpTimeouts
    const isEarly = this.#timeouts < askedAt * backoffFactor
    if (mayBackOff && hasTimers && isEarly) return []
    if (this.#behaviour === 'continue')
      return clients.continuing(client, server, this.history, mayGiveUp)
    const finishing = clients.finishing(client, this.history, mayGiveUp, server)
    return finishing === undefined ? [] : [finishing]
  }

  #restartOne(): boolean {
    if (this.#setup.bounds.restarts === 0) return false
    const slot = this.locals.findIndex(
      (_, at) => !this.#isUp(at) && !this.#stayingDown.includes(at),
    )
    if (slot >= 0) this.take({ slot, event: localEvent(restart, 0) })
    return slot >= 0
  }

  #deliverNext(): boolean {
    const envelope = this.#queue.shift()
    if (envelope === undefined) return false
    const { envelopes } = this.#setup.world
    const slot = envelopes.to(envelope)
    if (this.#isCorrect(slot) && this.#isCorrect(envelopes.from(envelope)) && this.#isUp(slot))
      this.take({ slot, event: localEvent(deliver, envelope) })
    return true
  }

  #syncOne(): boolean {
    const event = localEvent(sync, 0)
    const slot = this.locals.findIndex(
      (_, at) => this.#isCorrect(at) && this.isEnabled({ slot: at, event }),
    )
    if (slot >= 0) this.take({ slot, event })
    return slot >= 0
  }

  #isCorrect(slot: number): boolean {
    return !this.#setup.byzantine.includes(this.#node(slot).self)
  }

  #isUp(slot: number): boolean {
    return this.#node(slot).isUp(this.locals[slot] as number)
  }

  #node(slot: number): ExploredNode<N> {
    return this.#setup.nodes[slot] as ExploredNode<N>
  }
}

/** The timers and blocks of the correct nodes, and then each request and each client at each of them that may get it. */
export function turnsOf<N extends AnyNode>({
  world,
  byzantine,
  clients,
  commands: given,
  isRetried,
}: SearchSetup<N>): Turn[] {
  // A correct node's slot is its id.
  const slots = world.nodes.filter((node) => !byzantine.includes(node))
  const own = [...world.timers.map((_, timer) => localEvent(timeout, timer)), localEvent(mine, 0)]
  const requests = world.commands.map(({ request }) => `${request.client} ${request.sequence}`)
  // The other commands with the same id are retries.
  const commands = [...requests.keys()].filter(
    (i) =>
      requests.indexOf(requests[i] as string) === i &&
      isRetried?.(world.asked(i).command) !== false,
  )
  return [
    ...slots.flatMap((slot) => own.map((event) => ({ slot, event }))),
    ...commands.flatMap((command) =>
      slots
        .filter((slot) => world.serves(slot, command) || given[command]?.node === slot)
        .map((slot) => ({ slot, event: localEvent(propose, command) })),
    ),
    ...(clients?.ids ?? []).flatMap((client) =>
      slots.map((slot) => ({ slot, event: localEvent(propose, 0), client })),
    ),
  ]
}
