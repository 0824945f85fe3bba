import type { ExplorationResult } from '@quorate/model-checker'
import { goalsOf } from '@quorate/properties/specification/goals'
import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { minimalSets, type NeededNodes } from '@quorate/protocol-api/system-model/needed-nodes'
import { canProve } from './certainty-text.ts'
import type { Claim } from './claim.ts'
import type { SearchedWorld } from './search-world.ts'
import { type CheckedProperty, type ReportedProperty, worldReport } from './world-report.ts'
import { scopeOf, type WorldScope } from './world-scope.ts'
import { scopeText } from './world-text.ts'

/** One claim for each world that was explored in full, and that has exercised a property without violating any. */
export function claimsOf(protocol: Protocol, searched: readonly SearchedWorld[]): Claim[] {
  return searched.flatMap(({ world, searched: found }) => {
    const { complete, certainty, uniqueStates: states, draws = [] } = found.result
    const { verdict, properties } = worldReport(world, found)
    const proved = (wanted: CheckedProperty['kind']) =>
      properties.flatMap(({ name, kind, held, examined }) =>
        kind === wanted && held && examined?.count ? name : [],
      )
    const [safety, liveness] = [proved('safety'), proved('liveness')]
    const isProof = complete && canProve(certainty) && verdict !== 'violated'
    if (!isProof || safety.length + liveness.length === 0) return []
    const scope = scopeOf(protocol, world.data as CheckWorld)
    const { draws: _, ...given } = scope.conditions
    const neededNodes = found.liveness.flatMap((goal) => goal.neededNodes ?? [])
    const conditions = {
      ...given,
      ...(draws.length > 0 && { draws }),
      ...(neededNodes.length > 0 && { neededNodes }),
    }
    const decidedValues = decidedValueCount(protocol, found.result)
    const decided = decidedValues !== undefined && { decidedValues }
    return { world: world.name, safety, liveness, ...scope, conditions, ...decided, states }
  })
}

/** Undefined for a protocol that neither decides values nor commits requests. */
export function decidedValueCount(
  { shape }: Protocol,
  { decidedValues = [] }: ExplorationResult,
): number | undefined {
  return shape === 'decision' || shape === 'log' ? decidedValues.length : undefined
}

export const provedBy = ({ safety, liveness }: Claim): string[] => [...safety, ...liveness]

/** Equal proposals count once. */
export function requestCountOf({ requests, clients }: WorldScope): number {
  const { size } = new Set(requests.map((request) => request.propose ?? request))
  return clients.reduce((sum, client) => sum + client.requests, size)
}

/** Whether the claim's world has two requests, and each can win if the protocol decides between them. */
export function hasCompetingRequests(claim: Claim): boolean {
  const { decidedValues } = claim
  return requestCountOf(claim) > 1 && (decidedValues === undefined || decidedValues > 1)
}

/** The claim that a report shows of several: one with competing requests if possible, and then the largest. */
export function shownClaim(claims: readonly Claim[]): Claim | undefined {
  const competes = (claim: Claim) => Number(hasCompetingRequests(claim))
  return claims.toSorted(
    (left, right) => competes(right) - competes(left) || right.states - left.states,
  )[0]
}

/**
 * Adds to a property that holds what limits that result.
 * @param neededNodes the sets of nodes without which the random searches demanded no progress
 */
export function withLimits(
  property: ReportedProperty,
  protocol: Protocol,
  claims: readonly Claim[],
  searched: readonly SearchedWorld[],
  neededNodes: NeededNodes,
): ReportedProperty {
  const { name, kind, held } = property
  if (!held) return property
  const claim = shownClaim(claims.filter((one) => provedBy(one).includes(name)))
  const goalsIn = (one: SearchedWorld) =>
    one.searched.liveness.filter((goal) => goal.property === name)
  const undecidedIn = searched
    .filter((one) => one.searched.result.complete)
    .filter((one) => goalsIn(one).some(({ verdict }) => verdict === 'inconclusive'))
    .map(({ world }) => world.name)
  // A declared goal is promised whichever nodes fail.
  const isStandard =
    kind === 'liveness' && !goalsOf(protocol).some((goal) => goal.property === name)
  const needed = minimalSets([
    ...(isStandard ? neededNodes : []),
    ...searched.flatMap(goalsIn).flatMap((goal) => goal.neededNodes ?? []),
  ])
  return {
    ...property,
    ...(claim && { bounds: scopeText(protocol, claim) }),
    ...(undecidedIn.length > 0 && { undecidedIn }),
    ...(needed.length > 0 && { neededNodes: needed }),
  }
}
