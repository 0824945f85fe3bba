import type { AnyNode, RequestId, Type } from '@quorate/protocol-api'
import { type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import { membershipChangeIds } from '../setup/membership-change-ids.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { sameRequest } from '../world/linearizability.ts'
import type { Step, StepEffects } from '../world/step.ts'
import { decodePayload } from './step-payload.ts'

type Invoked = NonNullable<StepEffects['invoked']>

/** Decides whether a path's world allows the requests that the deep search has added to that path. */
export class ExtraRequestCheck<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #changeIds: readonly RequestId[]
  readonly #invoked: Invoked[] = []
  readonly #answered: RequestId[] = []
  #repeats = 0

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#changeIds = membershipChangeIds(
      setup.world.commands,
      setup.clients?.ids.length ?? 0,
      setup.bounds.membershipChanges,
    )
  }

  /** Call it after each step. */
  note(step: Step, { invoked, replies }: StepEffects): void {
    if (invoked) this.#invoked.push(invoked)
    if (this.#setup.byzantine.includes('node' in step ? step.node : step.to)) return
    for (const { request, outcome } of replies)
      if (outcome.kind === 'done') this.#answered.push(request)
  }

  /** Undefined unless the request is a new membership change, or repeats a request that has been answered. */
  eventOf(id: RequestId | undefined, encoded: string): LocalEvent | undefined {
    const { world, bounds, nodeClass, isRetried } = this.#setup
    const type = nodeClass.schema.command as Type<unknown>
    const command = decodePayload(type, encoded)
    if (!id || command === undefined) return undefined
    const earlier = this.#invoked.find(({ request }) => sameRequest(request, id))
    const isAllowed = earlier
      ? type.equal(earlier.command, command) &&
        isRetried?.(command) &&
        this.#answered.some((one) => sameRequest(one, id)) &&
        ++this.#repeats <= (bounds.repeats ?? 0)
      : this.#changeIds.some((one) => sameRequest(one, id))
    return isAllowed ? localEvent(propose, world.internRequest(command, id)) : undefined
  }
}
