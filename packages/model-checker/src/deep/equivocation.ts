import { type AnyNode, mix, type Type } from '@quorate/protocol-api'
import { argumentOf, kindOf } from '../node/local-event.ts'
import { Abstractions } from './abstraction.ts'
import type { Run } from './run.ts'
import type { Runner } from './runner.ts'

/** Whether correct nodes have received two messages from a Byzantine node that differ only in their values. */
export function hasEquivocation<N extends AnyNode>(runner: Runner<N>, run: Run): boolean {
  const { world, byzantine, nodeClass } = runner.setup
  const { envelopes } = world
  const abstractions = new Abstractions(world.signatures, true)
  const types = [nodeClass.schema.message as Type<unknown>]
  const valuesByTopic = new Map<number, string>()
  return run.moves().some(({ slot, event }) => {
    if (kindOf(event) !== 'deliver' || !runner.isCorrect(slot)) return false
    const from = envelopes.from(argumentOf(event))
    if (!byzantine.includes(from)) return false
    const message = envelopes.message(argumentOf(event))
    const { modes, numbers, values } = abstractions.of(types, [message], from)
    const topic = numbers.reduce(mix, mix(from, modes))
    const earlier = valuesByTopic.get(topic)
    valuesByTopic.set(topic, values.join())
    return earlier !== undefined && earlier !== values.join()
  })
}
