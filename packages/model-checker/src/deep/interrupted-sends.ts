import type { Random } from '@quorate/primitives/random'
import type { AnyNode } from '@quorate/protocol-api'
import { delivered, envelopeOf, type Run, senderOf } from './run.ts'
import type { Runner } from './runner.ts'

/** The probability that a receiver who misses a message of the crashed node still gets the one before it. */
const olderSurvives = 0.3

/**
 * Loses some of the messages in flight from a node that is down, as if it had crashed in the middle of a broadcast.
 * @returns whether any was lost
 */
export function interruptSends<N extends AnyNode>(
  runner: Runner<N>,
  run: Run,
  sender: number,
  random: Random,
): boolean {
  const { recipients, setup } = runner
  const newestFirst = [...run.pending.keys()]
    .filter((at) => run.pending[at] !== delivered && senderOf(run.pending[at] as number) === sender)
    .reverse()
  if (newestFirst.length === 0) return false
  const envelopeAt = (at: number) => envelopeOf(run.pending[at] as number)
  const receivers = [...new Set(newestFirst.map((at) => recipients.of(envelopeAt(at))))]
  const missing = new Set(drawMissing(receivers, random))
  const { depth } = run
  for (const at of newestFirst) {
    const envelope = envelopeAt(at)
    const receiver = recipients.of(envelope)
    if (!missing.has(receiver)) continue
    const isOrdered = setup.world.links.isOrdered(envelope)
    // Without order, a newer message may arrive although an older one is lost.
    if (!isOrdered && random.bernoulli(olderSurvives / 2)) continue
    runner.disturb(run, at, 'lose with sender')
    if (random.bernoulli(olderSurvives)) missing.delete(receiver)
  }
  return run.depth > depth
}

/** The proofs of lower bounds let a message reach exactly one node, or none. */
function drawMissing(receivers: readonly number[], random: Random): number[] {
  const reached = random.pick([0, 1, 1, random.below(receivers.length)])
  return random.shuffle([...receivers]).slice(Math.min(reached, receivers.length - 1))
}
