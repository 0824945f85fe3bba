import { declarationTests } from './protocol-declaration.ts'
import { runTests } from './protocol-runs.ts'
import type { Effort, ProtocolTest, ProtocolUnderTest } from './protocol-under-test.ts'

/**
 * The protocol conformance suite, for any test runner. It checks a protocol's declaration and its duties towards its host. The checkers verify its safety and liveness properties.
 */
export function protocolConformance(under: ProtocolUnderTest, effort: Effort): ProtocolTest[] {
  return [...declarationTests(under), ...runTests(under, effort)]
}
