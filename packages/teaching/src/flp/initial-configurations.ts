import type { AsynchronousSystem, Coin } from './asynchronous-system.ts'
import type { Configuration } from './configuration.ts'
import type { LookAhead, Witnesses } from './look-ahead.ts'

/** An initial configuration, and what the look-ahead found from there. */
export interface InitialConfiguration {
  readonly configuration: Configuration
  readonly witnesses: Witnesses
}

export function isBivalent([zero, one]: Witnesses): boolean {
  return zero !== undefined && one !== undefined
}

/**
 * Every initial configuration, ordered so that neighbours differ in a single process (a Gray code). The proof
 * of lemma 2 follows the same path from a 0-valent configuration to a 1-valent one, and finds a bivalent one
 * between them.
 */
export function* initialConfigurations(
  system: AsynchronousSystem,
  lookAhead: LookAhead,
  coin: Coin,
): Generator<InitialConfiguration> {
  const count = 2 ** system.nodes.length
  for (let i = 0; i < count; i += 1) {
    const code = i ^ (i >> 1)
    const proposals = system.nodes.map((node) => (code >> node) & 1)
    const configuration = system.initial(proposals, coin)
    const witnesses = lookAhead.witnesses(configuration, 'thorough')
    for (const witness of witnesses) if (witness) lookAhead.toTheEnd(configuration, witness)
    yield { configuration, witnesses }
  }
}
