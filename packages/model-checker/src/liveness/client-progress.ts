import { retries } from '@quorate/properties/specification/own-commands'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { promisesResults } from '@quorate/properties/standard-properties'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import { crash, localEvent } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { initialStateOf } from '../states/initial-state.ts'
import { type SentRequest, specificationStateIn } from '../world/specification-history.ts'
import { FairRun } from './fair-run.ts'
import type { VisibleState } from './goal-conditions.ts'
import { livenessBoundMicros, type Progress, quickEffort, Stalls } from './stalls.ts'

/**
 * The progress of a protocol with a sequential model: a client that waits gets a result, unless the model makes its
 * command wait. A client that retries must get the result of that request, without help from new requests. If clients
 * give up instead, a protocol may refuse a command for ever. So all clients then go on, as in a simulation, and the
 * result of any later command counts.
 */
export class ClientProgress<N extends AnyNode> {
  /** The sets of stopped and Byzantine nodes without which no progress was demanded. */
  readonly neededNodes: number[][] = []
  readonly #setup: SearchSetup<N>
  readonly #retries: boolean
  readonly #isPromised: boolean
  /** By history. */
  readonly #unanswered: (readonly SentRequest[] | undefined)[] = []
  /** By the list of nodes that stay down. */
  readonly #startsWithout = new Map<string, boolean>()

  constructor(protocol: Protocol<N>, setup: SearchSetup<N>) {
    this.#setup = setup
    this.#retries = retries(protocol as never)
    this.#isPromised =
      promisesResults(protocol as never) &&
      setup.specification?.hasModel === true &&
      // A fair run does not keep the rounds on which a synchronous protocol relies.
      setup.timing !== 'lockstep'
  }

  /** Progress as the conditions of a goal. They do not ask the model, which takes much longer. */
  at({ history = 0 }: VisibleState): { readonly whenever: boolean; readonly eventually: boolean } {
    const waits = this.#unansweredIn(history).length > 0
    return { whenever: waits && this.#isDecidable(), eventually: !waits }
  }

  /** What a fair run from this state must achieve. Undefined if no client is owed a result. */
  from(start: VisibleState): Progress | undefined {
    if (!this.at(start).whenever || !this.#startsWithoutAbsentNodes(start)) return undefined
    const { history: first = 0 } = start
    const owed = this.#unansweredIn(first).filter(
      (one) => !this.#isServed(one, start, 'seemsToWait'),
    )
    if (owed.length === 0) return undefined
    let known = { history: first, isReached: false }
    return {
      isState: (state) => {
        const { history = 0 } = state
        if (history !== known.history)
          known = {
            history,
            isReached: owed.every((one) => this.#isServed(one, state, 'seemsToWait')),
          }
        return known.isReached || !this.#isDecidable()
      },
      watch: () => () => false,
      missed: this.#missedText(owed),
      missedIn: (states) => {
        const ends = [start, states.at(-1) as VisibleState]
        const left = owed.filter((one) => !ends.some((end) => this.#isServed(one, end, 'mustWait')))
        return left.length === 0 ? undefined : this.#missedText(left)
      },
      minMicros: livenessBoundMicros,
      clients: this.#retries ? 'retry' : 'continue',
    }
  }

  /** A lease never ends on a clock that stands still. */
  #isDecidable(): boolean {
    const { hasReadClock, clock } = this.#setup.world
    return this.#isPromised && !(hasReadClock && clock === 'still')
  }

  /** The latest request of each client, if it has no result. */
  #unansweredIn(history: number): readonly SentRequest[] {
    const { clients } = this.#setup
    this.#unanswered[history] ??= (clients?.ids ?? [])
      .flatMap((client) => clients?.sentBy(client, history).at(-1) ?? [])
      .filter(({ results }) => results.length === 0)
    return this.#unanswered[history]
  }

  /** Whether the client has had a result since this request, or the model makes its latest command wait. */
  #isServed(
    request: SentRequest,
    { history = 0 }: VisibleState,
    test: 'seemsToWait' | 'mustWait',
  ): boolean {
    const { clients, specification, histories } = this.#setup
    const sent = clients?.sentBy(request.client, history) ?? []
    const since = sent.filter(({ sequence }) => sequence >= request.sequence)
    if (since.some(({ results }) => results.length > 0)) return true
    const state = specificationStateIn(histories?.at(history))
    return specification?.[test](since.at(-1) as SentRequest, state) === true
  }

  /** Unless its roles say so, a protocol need not outlast a node without which it never answers: a fixed leader. */
  #startsWithoutAbsentNodes({ locals }: VisibleState): boolean {
    const { world, nodes, bounds, byzantine, roleFaults } = this.#setup
    const stopped = world.nodes.filter(
      (slot) => bounds.restarts === 0 && !nodes[slot]?.isUp(locals[slot] as number),
    )
    if (roleFaults || stopped.length + byzantine.nodes.length === 0) return true
    const key = stopped.join()
    const known = this.#startsWithout.get(key)
    if (known !== undefined) return known
    const starts = this.#answersWithout(stopped)
    this.#startsWithout.set(key, starts)
    if (!starts) this.neededNodes.push([...byzantine.nodes, ...stopped])
    return starts
  }

  #answersWithout(stopped: readonly number[]): boolean {
    const initial = initialStateOf(this.#setup)
    if ('thrown' in initial) return false
    const run = new FairRun(this.#setup, initial)
    for (const slot of stopped) run.take({ slot, event: localEvent(crash, 0) })
    const anyResult: Progress = {
      isState: () => false,
      watch:
        () =>
        ({ outcome }) =>
          outcome.replies.some((reply) => reply.outcome.kind === 'done'),
      missed: 'no client gets a result',
      clients: 'continue',
    }
    const start = { locals: run.locals, inFlight: initial.inFlight, history: run.history }
    return new Stalls(this.#setup).mayProgress(start, anyResult, quickEffort)
  }

  #missedText(owed: readonly SentRequest[]): string {
    const waits = owed.map(
      ({ client, command }) =>
        `client ${client} waits for the result of ${plainValueWords(command)}`,
    )
    const how = this.#retries ? 'however often it retries' : 'even for its later commands'
    const who = owed.length === 1 ? 'it gets no result' : 'neither gets a result'
    return `${waits.join(' and ')}, and in a fair run from there ${owed.length > 2 ? 'none gets a result' : who}, ${how}`
  }
}
