import { Random } from '@quorate/primitives/random'
import { type Protocol, parameterValues } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { variantNamed } from '@quorate/protocols'
import { mines } from '@quorate/protocols/define-protocol/chain-assumptions'
import type { Scenario } from '@quorate/simulator/experiments'
import { givenSettings, type SimulationSubject } from './scenarios.ts'

/** Most mistakes need a certain order of the first transactions, and a few need a height, such as that of a halving. */
const heights = [8, 15, 8, 30, 15, 60, 8, 15, 30, 250]
/** One run is longer than Bitcoin's period of 2,016 blocks. */
const longRun = { index: heights.length, height: 2_500 }

export function hasStateInvariants(protocol: Protocol): boolean {
  return chainStateOf(protocol) !== undefined && protocol.invariants.length > 0
}

/**
 * The simulations for a chain's invariants. They have no faults and few nodes, because the state depends only on the
 * blocks. So they try many more sequences of transactions than chaos runs do for the same work.
 * @param first the index of the first simulation, which gives the seeds
 */
export function* stateRuns(
  subject: SimulationSubject,
  first: number,
): Generator<Scenario, undefined> {
  const { protocol } = variantNamed(subject.protocol)
  const parameters = parameterValues(protocol.node.schema.parameters, subject.parameters)
  const intervalMicros = blockIntervalOf({ protocol, parameters }) as number
  for (let index = first; ; index += 1) {
    const given = givenSettings(subject, index)
    const random = new Random(given.seed).split('state')
    const isLong = index === longRun.index
    const height = isLong ? longRun.height : (heights[index % heights.length] as number)
    const thinkMicros = intervalMicros * (isLong ? 1 : random.pick([0.1, 0.3, 1]))
    yield {
      ...(mines(protocol) && { nodes: isLong ? 2 : random.pick([1, 2, 2, 3]) }),
      ...given,
      network: 'lan',
      clients: isLong ? 2 : random.pick([1, 3, 3, 6]),
      thinkTime: formatDuration(Math.round(thinkMicros)),
      for: formatDuration(height * intervalMicros),
    }
  }
}
