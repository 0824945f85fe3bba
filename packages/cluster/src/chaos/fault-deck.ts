import type { Random } from '@quorate/protocol-api'

/** Draws kinds of fault for ever. Every kind is drawn once before any is repeated. */
export function* faultDeck<Kind>(kinds: readonly Kind[], random: Random): Generator<Kind, never> {
  for (;;) yield* random.shuffle([...kinds])
}
