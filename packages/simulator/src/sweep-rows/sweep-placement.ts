import { Random } from '@quorate/primitives/random'
import { regionNames, reportsPlacement } from '../experiments/placement.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { planOf } from '../experiments/plan/plan-of.ts'
import { placed } from '../simulation/network/placement.ts'
import type { SweepPlan, SweepPoint } from './sweep.ts'

/** Each node's region; null if it is not the same in all runs; undefined if the network has one region. */
type SweptPlacement = readonly string[] | null | undefined

/** If seeds draw the nodes or the network, a placement is reported only after all of them were planned. */
const maxSeedsPlanned = 100

/** The placement of the runs at one point. */
export function placementAt(plan: SweepPlan, point: number): SweptPlacement {
  const { nodes, network, regions, chaos } = (plan.points[point] as SweepPoint).scenario
  const isGiven = regions !== undefined || (nodes !== undefined && network !== undefined)
  const seeds = plan.sweep.drawSettings && chaos && !isGiven ? plan.seedCount : 1
  const ofSeed = (nth: number) =>
    placementOf(planOf(plan.scenarioOf(point + nth * plan.points.length)))
  const first = ofSeed(0)
  for (let nth = 1; nth < Math.min(seeds, maxSeedsPlanned) && first !== null; nth++)
    if (commonPlacement([first, ofSeed(nth)]) === null) return null
  return first && seeds > maxSeedsPlanned ? null : first
}

/** The placement that all of these have, or null if they differ. */
export function commonPlacement([first, ...others]: readonly SweptPlacement[]): SweptPlacement {
  const text = JSON.stringify(first)
  return others.every((other) => JSON.stringify(other) === text) ? first : null
}

function placementOf(plan: Plan): SweptPlacement {
  if (!reportsPlacement(plan)) return undefined
  if (plan.network.placement.kind === 'shares') return null
  // Only a placement by shares draws random numbers.
  const regions = placed(plan.network, plan.nodes, plan.nodes, new Random(plan.seed))
  return regionNames(plan, (node) => regions[node] as number)
}
