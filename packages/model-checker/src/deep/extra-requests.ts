import type { AnyNode, NodeId, Protocol, RequestId } from '@quorate/protocol-api'
import { argumentOf, kindOf, type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import { membershipChangeIds } from '../setup/membership-change-ids.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { sameRequest } from '../world/linearizability.ts'
import type { MadeMove, Run } from './run.ts'

/** The requests that a world does not list, because they depend on the run: membership changes and repeats. */
export class ExtraRequests<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #changeIds: readonly RequestId[]
  /** By the event of a membership change: the voters that it asks for. */
  readonly #voters = new Map<LocalEvent, readonly NodeId[]>()

  constructor(setup: SearchSetup<N>) {
    const { world, clients, bounds } = setup
    this.#setup = setup
    this.#changeIds = membershipChangeIds(
      world.commands,
      clients?.ids.length ?? 0,
      bounds.membershipChanges,
    )
  }

  /** The run's next request for these members. Undefined if the bound is used up. */
  change(
    run: Run,
    { requests }: Protocol<N>,
    voters: readonly NodeId[],
    learners: readonly NodeId[],
  ): LocalEvent | undefined {
    const id = this.#changeIds[run.changes]
    if (!id || !requests.configure) return undefined
    const command = requests.configure(voters, learners)
    const event = localEvent(propose, this.#setup.world.internRequest(command, id))
    this.#voters.set(event, voters)
    return event
  }

  isChange(event: LocalEvent): boolean {
    return this.#voters.has(event)
  }

  isChangeId(id: RequestId): boolean {
    return this.#changeIds.some((one) => sameRequest(one, id))
  }

  isExtra(last: MadeMove | undefined, event: LocalEvent): boolean {
    return this.isChange(event) || this.isRepeat(last, event)
  }

  /** The sets of voters that a run has asked for. */
  requestedVoters(run: Run): (readonly NodeId[])[] {
    const moves = run.changes > 0 ? run.moves() : []
    return moves.map(({ event }) => this.#voters.get(event)).filter((one) => one !== undefined)
  }

  /**
   * The requests that have been answered and may arrive again, each with the slot that first got it. On ordered
   * channels, a request cannot arrive after a later one of the same client.
   */
  repeats(run: Run): { slot: number; event: LocalEvent }[] {
    const { world, bounds, isRetried } = this.#setup
    if (run.repeats >= (bounds.repeats ?? 0)) return []
    const moves = run.moves()
    const isOvertaken = ({ client, sequence }: RequestId) =>
      world.links.areOrdered &&
      moves.some(
        ({ outcome: { invoked } }) => invoked?.client === client && invoked.sequence > sequence,
      )
    return moves.flatMap(({ slot, event, outcome: { invoked, command } }) => {
      if (!invoked || this.isChange(event) || !isRetried?.(command)) return []
      if (!this.#isAnswered(run.last, invoked) || isOvertaken(invoked)) return []
      return { slot, event: localEvent(propose, world.internRequest(command, invoked)) }
    })
  }

  /** Whether an event is a request that the world does not list, and that was answered up to this move. */
  isRepeat(last: MadeMove | undefined, event: LocalEvent): boolean {
    const { world, bounds } = this.#setup
    if (!bounds.repeats || kindOf(event) !== 'propose') return false
    const command = argumentOf(event)
    return command >= world.commands.length && this.#isAnswered(last, world.asked(command).request)
  }

  /** A client ignores the replies of Byzantine nodes. */
  #isAnswered(last: MadeMove | undefined, id: RequestId): boolean {
    const { byzantine, twins } = this.#setup
    for (let move = last; move; move = move.before) {
      if (move.outcome.replies.length === 0 || byzantine.includes(twins.nodeAt(move.slot))) continue
      for (const { request, outcome } of move.outcome.replies)
        if (outcome.kind === 'done' && sameRequest(request, id)) return true
    }
    return false
  }
}
