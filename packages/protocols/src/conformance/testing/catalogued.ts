import type { DefinedProtocol } from '@quorate/protocol-api'
import { campaignScenario } from '@quorate/simulator/experiments/campaign'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { ProtocolUnderTest } from './protocol-under-test.ts'

/** A protocol of the catalogue, in the chaos runs of its campaign. */
export function catalogued(protocol: DefinedProtocol): ProtocolUnderTest {
  return {
    protocol,
    plan: (seed, passing) => planOf({ ...campaignScenario(protocol.name, seed), passing }),
  }
}
