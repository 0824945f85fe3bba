import { declarationTests } from './protocol-declaration.ts'
import { runTests } from './protocol-runs.ts'
import type { ProtocolUnderTest } from './protocol-under-test.ts'

export interface ProtocolTest {
  /** A sentence about a protocol. */
  readonly name: string
  /** @throws Error if the protocol fails the test */
  run(): void
}

/** How much is tried. */
export interface Effort {
  readonly seeds: readonly number[]
  /** Of these, the runs in which every message is encoded and decoded, which may take long. */
  readonly encodedSeeds: readonly number[]
  /** For how many events at the beginning of a run the nodes are checked after each one. */
  readonly watchedEvents: number
  /** Hostile inputs in all, shared by the three decoders. */
  readonly hostileInputs: number
}

/**
 * The protocol conformance suite, for any test runner. It checks a protocol's declaration and its duties towards its host. The checkers verify its safety and liveness properties.
 */
export function protocolConformance(under: ProtocolUnderTest, effort: Effort): ProtocolTest[] {
  return [...declarationTests(under), ...runTests(under, effort)]
}
