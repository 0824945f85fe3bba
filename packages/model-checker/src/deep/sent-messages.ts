import type { AnyNode, Type } from '@quorate/protocol-api'
import { partsOfMessage } from '@quorate/protocol-api/lies/parts'
import type { MadeMove, Run } from './run.ts'
import type { Runner } from './runner.ts'

/** The messages that a run has sent, whether or not they have arrived. A Byzantine node sees all of them. */
export class SentMessages<N extends AnyNode> {
  readonly #runner: Runner<N>
  /** The envelopes that were sent up to a move. The latest come first. */
  #sent = { after: undefined as MadeMove | undefined, byKind: new Map<string, number[]>() }

  constructor(runner: Runner<N>) {
    this.#runner = runner
  }

  byKind(run: Run): ReadonlyMap<string, readonly number[]> {
    if (this.#sent.after === run.last) return this.#sent.byKind
    const { envelopes } = this.#runner.setup.world
    const byKind = new Map<string, number[]>()
    for (let move = run.last; move; move = move.before)
      for (const envelope of move.outcome.sent) {
        const known = byKind.get(envelopes.kindOf(envelope))
        if (known) known.push(envelope)
        else byKind.set(envelopes.kindOf(envelope), [envelope])
      }
    this.#sent = { after: run.last, byKind }
    this.#runner.countSteps(run.depth >> 3)
    return byKind
  }

  /** The distinct values of this type in any message. */
  partsOfType(run: Run, type: Type<unknown>): unknown[] {
    const { world, nodeClass } = this.#runner.setup
    const envelopes = [...this.byKind(run).values()].flat()
    const messages = new Set(envelopes.map((one) => world.envelopes.message(one)))
    const values: unknown[] = []
    this.#runner.countSteps(messages.size >> 2)
    for (const message of messages)
      for (const part of partsOfMessage(nodeClass.schema.message, message))
        if (part.type === type && !values.some((one) => type.equal(one, part.value)))
          values.push(part.value)
    return values
  }
}
