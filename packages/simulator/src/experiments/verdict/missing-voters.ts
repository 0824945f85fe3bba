import type { NodeId } from '@quorate/protocol-api'
import {
  configurationsOf,
  tooManyFaultyVoters,
} from '@quorate/protocol-api/system-model/faulty-voters'
import type { Simulator } from '../../simulation/simulator.ts'

/** Says so if more voters of some correct node's configuration are faulty than the protocol tolerates. */
export function missingVoters(simulator: Simulator, faulty: readonly NodeId[]): string | undefined {
  const { protocol } = simulator.options
  const configurations =
    faulty.length > 0 ? configurationsOf(protocol, simulator.correct().values()) : []
  const found = tooManyFaultyVoters(protocol, configurations, faulty)
  if (!found) return undefined
  const { voters, count, maximum } = found
  return `${count} of the voters ${voters.join(', ')} ${count > 1 ? 'are' : 'is'} down or faulty, and ${protocol.title} guarantees progress with at most ${maximum}`
}
