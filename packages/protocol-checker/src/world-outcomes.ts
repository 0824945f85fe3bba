import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { decidedValueCount, requestCountOf } from './proved-claims.ts'
import type { SearchedWorld } from './search-world.ts'
import { worldReport } from './world-report.ts'
import { scopeOf } from './world-scope.ts'

export const isViolated = ({ world, searched }: SearchedWorld) =>
  worldReport(world, searched).verdict === 'violated'

/** Whether all states were seen, and no goal was left open for lack of work. */
export const isDecided = ({ searched: { result, liveness } }: SearchedWorld) =>
  result.complete && liveness.every(({ verdict }) => verdict !== 'inconclusive')

/** Whether a world was explored in full, and the protocol did its work in it. */
export const isProof = ({ world, searched }: SearchedWorld) =>
  worldReport(world, searched).verdict === 'held' &&
  (searched.result.hasDecided === true || world.options.protocol?.shape === 'none')

/** False if the world has a single request, or if the protocol decides values and the search has seen only one or none. */
export function mayHaveCompetition(
  protocol: Protocol,
  { world, searched }: SearchedWorld,
): boolean {
  const values = decidedValueCount(protocol, searched.result)
  const requests = requestCountOf(scopeOf(protocol, world.data as CheckWorld))
  return requests !== 1 && (values === undefined || values > 1)
}
