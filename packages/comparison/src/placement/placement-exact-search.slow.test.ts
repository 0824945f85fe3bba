import { Random } from '@quorate/primitives/random'
import { minOf } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { defaultComparison } from '../measurements/comparison-settings.ts'
import { optimalPlacements } from './placement-exact-search.ts'
import { placementProblemOf } from './placement-problem.ts'

interface Shape {
  readonly locations: number
  /** Few different round trips give many ties. */
  readonly stepMs: number
  readonly zonesPerRegion: number
  readonly unmeasuredShare: number
}

/** Round trips that follow no geography and differ by direction, so that no bound of the search holds by accident. */
function tableOf({ locations, stepMs, zonesPerRegion, unmeasuredShare }: Shape, random: Random) {
  const names = Array.from({ length: locations }, (_, i) => `p${i}`)
  const weights = names.map((_, i) => (i < 3 ? random.below(4) : 0)).with(0, 1)
  const rows = names.map((_, from) =>
    names.map((_, to): number | null =>
      from === to ? 1 : stepMs * (1 + random.below(240 / stepMs)),
    ),
  )
  for (let from = 3; from < locations; from += 1)
    for (let to = 3; to < from; to += 1)
      if (random.bernoulli(unmeasuredShare)) {
        rows[from]?.splice(to, 1, null)
        rows[to]?.splice(from, 1, null)
      }
  const regionCount = Math.ceil(locations / zonesPerRegion)
  const regionOf = names.map((_, i) => i % regionCount)
  const zones = regionOf.map((region) => [
    `r${region}`,
    names.filter((_, i) => regionOf[i] === region),
  ])
  const settings = {
    ...defaultComparison,
    protocols: ['raft'],
    network: { regions: names, roundTripMs: rows },
    clientsIn: Object.fromEntries(
      names.flatMap((name, i) => (weights[i] ? [[name, weights[i]]] : [])),
    ),
    zones: zonesPerRegion > 1 ? Object.fromEntries(zones) : undefined,
  }
  // A message takes half of the round trip that was measured from its sender.
  const tripsMs = rows.map((row, from) =>
    row.map((timeMs, to) => ((timeMs ?? Number.NaN) + (rows[to]?.[from] ?? Number.NaN)) / 2),
  )
  const total = weights.reduce((sum, weight) => sum + weight)
  const clientsMs = tripsMs.map((row) =>
    weights.reduce(
      (sum, weight, i) => (weight ? sum + (weight / total) * (row[i] as number) : sum),
      0,
    ),
  )
  return { settings, tripsMs, clientsMs, regionOf }
}

type Table = ReturnType<typeof tableOf>

/** Raft's mean latency: from the clients to the leader, and from there to the nearest majority among the nodes that are up. */
function latencyMs(table: Table, nodes: readonly number[], leader: number, up: readonly number[]) {
  const location = nodes[leader] as number
  const followersMs = up
    .filter((node) => node !== leader)
    .map((node) => table.tripsMs[location]?.[nodes[node] as number] as number)
    .sort((one, other) => one - other)
  return (
    (table.clientsMs[location] as number) +
    (followersMs[(nodes.length >> 1) - 1] ?? Number.POSITIVE_INFINITY)
  )
}

/** After the worst loss of a node, with the best next leader, and of a zone and of a region, with the worst and then the best. */
function lossesMs(table: Table, nodes: readonly number[], leader: number): number[] {
  const all = [...nodes.keys()]
  const worstMs = (groupOf: (node: number) => unknown, choose: (...values: number[]) => number) =>
    all.reduce((highMs, lost) => {
      const up = all.filter((node) => groupOf(node) !== groupOf(lost))
      const leaders = up.includes(leader) ? [leader] : up
      return Math.max(highMs, choose(...leaders.map((next) => latencyMs(table, nodes, next, up))))
    }, 0)
  return [
    worstMs((node) => node, Math.min),
    worstMs((node) => nodes[node], Math.max),
    worstMs((node) => table.regionOf[nodes[node] as number], Math.max),
    worstMs((node) => nodes[node], Math.min),
    worstMs((node) => table.regionOf[nodes[node] as number], Math.min),
  ]
}

/** Visits every placement whose pairs are measured, and that keeps a majority without any one region. */
function forEachPlacement(table: Table, size: number, visit: (nodes: number[]) => void): void {
  const { tripsMs, regionOf } = table
  const extend = (nodes: number[]): void => {
    if (nodes.length === size) return visit(nodes)
    for (let location = nodes.at(-1) ?? 0; location < tripsMs.length; location += 1) {
      const inRegion = 1 + nodes.filter((other) => regionOf[other] === regionOf[location]).length
      const isMeasured = nodes.every((other) => !Number.isNaN(tripsMs[location]?.[other]))
      if (2 * inRegion < size && isMeasured) extend([...nodes, location])
    }
  }
  extend([])
}

const errorMs = 1e-4

/** The placements that are no slower than the limit, once for each of their best leaders. */
function bruteForce(table: Table, size: number, limitMs: number) {
  const found: { nodes: number[]; leader: number; meanMs: number; lossesMs: number[] }[] = []
  const all = Array.from({ length: size }, (_, node) => node)
  forEachPlacement(table, size, (nodes) => {
    const meansMs = all.map((leader) => latencyMs(table, nodes, leader, all))
    const meanMs = Math.min(...meansMs)
    if (meanMs > limitMs) return
    for (const node of all.filter((leader) => (meansMs[leader] as number) < meanMs + errorMs))
      found.push({
        nodes,
        leader: nodes[node] as number,
        meanMs,
        lossesMs: lossesMs(table, nodes, node),
      })
  })
  return found
}

/** The placements that are within the tolerance of the best mean, and then of the best after each loss in turn. */
function keptInStages(all: ReturnType<typeof bruteForce>): string[] {
  const fastestMs = minOf(all.map(({ meanMs }) => meanMs))
  let kept = all.filter(({ meanMs }) => meanMs < 1.01 * fastestMs + errorMs)
  for (let i = 0; i < 5; i += 1) {
    const bestMs = minOf(kept.map(({ lossesMs }) => lossesMs[i] as number))
    const limitMs = Math.max(1.02 * bestMs, bestMs + 1) + errorMs
    kept = kept.filter(({ lossesMs }) => (lossesMs[i] as number) < limitMs)
  }
  return kept.map(({ nodes }) => nodes.join())
}

function expectNoneBetter(shape: Shape, size: number, seed: number): void {
  const table = tableOf(shape, new Random(seed))
  const { formula, candidates } = placementProblemOf(table.settings, size)
  const chosen = optimalPlacements(formula, candidates, size, 3)
  const all = bruteForce(
    table,
    size,
    1.01 * Math.max(...chosen.map(({ meanMs }) => meanMs)) + errorMs,
  )
  expect(keptInStages(all)).toContain(chosen[0]?.nodes.join())
  expect(chosen.map(({ isOptimal }) => isOptimal)).toEqual([
    true,
    expect.anything(),
    expect.anything(),
  ])
  for (const [rank, { nodes, leader, isOptimal }] of chosen.entries()) {
    const own = all.find((one) => one.leader === leader && one.nodes.join() === nodes.join())
    if (!own)
      expect.unreachable(
        `seed ${seed}: ${nodes} does not survive, or ${leader} is not its best leader`,
      )
    const better = all.filter(({ meanMs, lossesMs }) => {
      const gainsMs = lossesMs.map((lossMs, i) => (own.lossesMs[i] as number) - lossMs)
      const isBetter =
        gainsMs.some((gainMs) => gainMs > errorMs) && gainsMs.every((gainMs) => gainMs > -errorMs)
      // A runner-up that is not called optimal is only the best at its own speed.
      const isAsFast = meanMs < own.meanMs + errorMs && (isOptimal || meanMs > own.meanMs - errorMs)
      return isAsFast && isBetter
    })
    expect({ seed, rank, better }).toEqual({ seed, rank, better: [] })
  }
}

const plain = { stepMs: 1, zonesPerRegion: 1, unmeasuredShare: 0 }

test.each<[nodes: number, tables: number, shape: Shape]>([
  [3, 10, { ...plain, locations: 9 }],
  [3, 2, { locations: 40, stepMs: 20, zonesPerRegion: 3, unmeasuredShare: 0.3 }],
  [4, 5, { ...plain, locations: 8, stepMs: 40 }],
  [5, 10, { ...plain, locations: 7 }],
  [5, 10, { ...plain, locations: 7, stepMs: 60 }],
  [5, 10, { locations: 9, stepMs: 20, zonesPerRegion: 3, unmeasuredShare: 0.2 }],
  [5, 1, { locations: 22, stepMs: 5, zonesPerRegion: 2, unmeasuredShare: 0.1 }],
  [7, 5, { ...plain, locations: 6, stepMs: 10 }],
  [7, 3, { locations: 9, stepMs: 40, zonesPerRegion: 2, unmeasuredShare: 0.2 }],
])(
  'a brute force finds no better placement of %i nodes in %i tables like %j',
  (size, tables, shape) => {
    for (let seed = 1; seed <= tables; seed += 1) expectNoneBetter(shape, size, seed)
  },
)
