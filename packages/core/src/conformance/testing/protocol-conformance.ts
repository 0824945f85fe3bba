import { declarationTests } from './protocol-declaration.ts'
import { runTests } from './protocol-runs.ts'
import type { ProtocolUnderTest } from './protocol-under-test.ts'

export interface ProtocolTest {
  /** The title of the test. */
  readonly name: string
  /** @throws Error if the protocol fails the test */
  run(): void
}

/** The size of the test runs. */
export interface Effort {
  readonly seeds: readonly number[]
  /** The subset of the seeds for which every message is encoded and decoded, which can be slow. */
  readonly encodedSeeds: readonly number[]
  /** The number of initial events after each of which the nodes are checked. */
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
