import { Random } from '@quorate/primitives/random'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { placementProblemOf } from '../placement/placement-problem.ts'
import { rankPlacements } from '../placement/placement-search.ts'
import { checkComparison } from './check-comparison.ts'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { place } from './place.ts'

/** Round trips that follow no geography, so that no shortcut of the search is safe by accident. */
function tableOf(size: number, random: Random) {
  const regions = Array.from({ length: size }, (_, i) => `r${i}`)
  const half = regions.map(() => regions.map(() => 5 + random.below(250)))
  const roundTripMs = regions.map((_, from) =>
    regions.map((_, to) =>
      from === to ? 1 : (half[Math.min(from, to)]?.[Math.max(from, to)] as number),
    ),
  )
  const weights = regions.map(() => (random.bernoulli(0.5) ? 0 : 1 + random.below(5))).with(0, 1)
  const clientsIn = Object.fromEntries(
    regions.flatMap((name, i) => (weights[i] ? [[name, weights[i]]] : [])),
  )
  const settings = {
    ...defaultComparison,
    protocols: ['raft'],
    network: { regions, roundTripMs },
    clientsIn,
  }
  return { roundTripMs, weights, settings }
}

/** Raft's lowest mean latency, from every leader and every choice of followers. */
function bruteForceMs({ roundTripMs, weights }: ReturnType<typeof tableOf>, size: number): number {
  const total = weights.reduce((sum, weight) => sum + weight)
  let bestMs = Number.POSITIVE_INFINITY
  for (const [leader, row] of roundTripMs.entries()) {
    const clientsMs =
      row.reduce((sum, tripMs, i) => sum + tripMs * (weights[i] as number), 0) / total
    const choose = (followers: number[]): void => {
      const last = followers.at(-1) ?? 0
      if (2 * [leader, ...followers].filter((one) => one === last).length >= size) return
      if (followers.length < size - 1) {
        for (let next = last; next < row.length; next += 1) choose([...followers, next])
        return
      }
      const trips = followers.map((one) => row[one] as number).sort((one, other) => one - other)
      bestMs = Math.min(bestMs, clientsMs + (trips[(size >> 1) - 1] as number))
    }
    for (const first of row.keys()) choose([first])
  }
  return bestMs
}

describe('the placement of Raft agrees with a brute force', () => {
  for (const [size, regions] of [
    [3, 6],
    [4, 7],
    [5, 8],
    [7, 6],
  ] as const)
    test(`in simulation, for ${size} nodes among ${regions} regions`, longUnless(size < 5), () => {
      const table = tableOf(regions, new Random(size))
      const [best, ...others] = place(table.settings, size).placements
      expect(
        Math.abs((best?.meanLatencyMs as number) / bruteForceMs(table, size) - 1),
      ).toBeLessThan(0.02)
      for (const { meanLatencyMs } of others)
        expect(meanLatencyMs).toBeGreaterThan(0.98 * (best?.meanLatencyMs as number))
      expect(best?.worstCase.meanLatencyMs).toBeGreaterThan(best?.meanLatencyMs as number)
    })

  test.each([1, 2, 3])('in the local search, where there are too many to try: seed %i', (seed) => {
    const table = tableOf(20, new Random(seed))
    const { formula, candidates } = placementProblemOf(table.settings, 5)
    expect(rankPlacements(formula, candidates, 5, 1)[0]?.meanMs).toBeCloseTo(
      bruteForceMs(table, 5),
      1,
    )
  })
})

test('of equally fast placements, the one is chosen that stays fast while a node restarts', () => {
  const settings = { ...defaultComparison, protocols: ['raft'], clientsIn: 'Tokyo' }
  const [best] = place(settings, 5).placements
  expect(best).toMatchObject({ regions: { Tokyo: 2, Osaka: 2, Sydney: 1 }, isOptimal: true })
  expect(best?.worstNodeLoss.meanLatencyMs).toBeLessThan(1.1 * (best?.meanLatencyMs as number))
  expect(best).not.toHaveProperty('worstZoneLoss')
})

test('1% after the loss of a node does not outweigh 27% after the loss of a region', () => {
  const roundTripMs = [
    [1, 136, 47, 98, 51, 103, 94],
    [136, 1, 133, 118, 114, 45, 88],
    [47, 133, 1, 57, 87, 113, 121],
    [98, 118, 57, 1, 125, 118, 144],
    [51, 114, 87, 125, 1, 72, 48],
    [103, 45, 113, 118, 72, 1, 46],
    [94, 88, 121, 144, 48, 46, 1],
  ]
  const network = { regions: roundTripMs.map((_, i) => `r${i}`), roundTripMs }
  const settings = { ...defaultComparison, protocols: ['raft'], network, clientsIn: 'r0,r1,r4,r5' }
  expect(place(settings, 5).placements[0]?.worstCase.meanLatencyMs).toBeLessThan(130)
})

test('nodes go to distinct zones if that costs less than 1 ms after the loss of a node', () => {
  const regions = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2']
  const betweenMs: Record<string, number> = { aa: 1, bb: 1, cc: 1, ab: 12, ac: 65, bc: 55 }
  const roundTripMs = regions.map((from) =>
    regions.map((to) =>
      from === to ? 0.2 : (betweenMs[[from.charAt(0), to.charAt(0)].sort().join('')] as number),
    ),
  )
  const settings = {
    ...defaultComparison,
    protocols: ['raft'],
    network: { regions, roundTripMs },
    zones: 'a=a1+a2,b=b1+b2,c=c1+c2',
    clientsIn: 'a1',
  }
  expect(place(settings, 5).placements[0]?.regions).toMatchObject({ a1: 1, a2: 1, b1: 1, b2: 1 })
})

test('a runner-up that is better after a loss comes before a faster one that is not', () => {
  const { placements } = place({ ...tableOf(6, new Random(1)).settings, protocols: ['pbft'] }, 4)
  const [best, second, third] = placements
  expect(second?.worstCase.meanLatencyMs).toBeLessThan(
    0.9 * (best?.worstCase.meanLatencyMs as number),
  )
  expect(second?.meanLatencyMs).toBeGreaterThan(third?.meanLatencyMs as number)
})

test.each(['raft', 'pbft'])(
  '%s gets no more nodes in the zones of a region than may fail',
  (name) => {
    const [best] = place(
      {
        ...defaultComparison,
        protocols: [name],
        clientsIn: 'Tokyo',
        candidates: 'Tokyo,Osaka,Sydney,Dallas,Toronto',
        zones: 'Japan=Tokyo+Osaka',
      },
      4,
    ).placements
    expect(best?.regions).toEqual({ Tokyo: 1, Sydney: 1, Dallas: 1, Toronto: 1 })
    expect(best?.worstZoneLoss?.meanLatencyMs).toBe(best?.worstCase.meanLatencyMs)
  },
)

test('PBFT gets a region for each of four nodes', () => {
  const { placements } = place(
    {
      ...defaultComparison,
      protocols: ['pbft'],
      clientsIn: 'London',
      candidates: 'London,Frankfurt,Dallas,Toronto,Tokyo',
    },
    4,
  )
  expect(Object.values(placements[0]?.regions ?? {})).toEqual([1, 1, 1, 1])
  expect(placements[0]?.regions).not.toHaveProperty('Tokyo')
})

test('two regions with only clients need no measurement, whatever their names', () => {
  const regions = ['a', 'b', 'x', 'y', 'z']
  const roundTripMs = regions.map((_, from) =>
    regions.map((_, to) => (from === to ? 1 : from + to === 1 ? null : 20)),
  )
  const network = { regions, roundTripMs }
  const { placements } = place({ ...defaultComparison, protocols: ['raft'], network }, 3)
  expect(placements[0]?.regions).toEqual({ x: 1, y: 1, z: 1 })
})

describe('on three zones and two distant regions', () => {
  const regions = ['az1', 'az2', 'az3', 'far', 'further']
  const roundTripMs = regions.map((_, from) =>
    regions.map((_, to) => (from === to ? 0.2 : Math.max(from, to) < 3 ? 1.5 : 30)),
  )
  const settings = {
    ...defaultComparison,
    protocols: ['raft'],
    network: { regions, roundTripMs },
    zones: 'home=az1+az2+az3',
    clientsIn: 'az1,far',
  }
  const vault = { name: 'vault', maxRoundTripMs: 8 }
  const acrossZones = { az1: 1, az2: 1, az3: 1 }

  test('the nodes go across regions if they can, and otherwise across zones', () => {
    expect(place(settings, 3).placements[0]?.regions).toMatchObject({ far: 1, further: 1 })
    const [best] = place({ ...settings, candidates: 'az1,az2,az3' }, 3).placements
    expect(best?.regions).toEqual(acrossZones)
    expect(best?.worstCase).toEqual({ lostRegion: 'home', meanLatencyMs: Number.POSITIVE_INFINITY })
    expect(best?.worstZoneLoss?.meanLatencyMs).toBeLessThan(20)
  })

  test('a system’s limit on round trips applies to its nodes, and not to its clients', () => {
    expect(place(settings, 3, undefined, vault).placements[0]?.regions).toEqual(acrossZones)
    expect(() =>
      place({ ...settings, candidates: 'az1,far,further' }, 3, undefined, vault),
    ).toThrow('vault requires round trips below 8 ms')
  })
})

test.each<[Partial<ComparisonSettings>, string]>([
  [{ place: 5, candidates: 'London,Tokyo' }, 'it needs 3 regions, but only 2 can be chosen'],
  [
    { place: 5, candidates: 'Tokyo,Osaka', zones: 'Japan=Tokyo+Osaka' },
    'it needs 3 zones, but only 2 can be chosen',
  ],
  [{ place: 2 }, 'tolerates no fault among 2 nodes'],
  [{ place: 5, protocols: ['nakamoto'] }, 'name a log first'],
  [{ place: 5, regions: 'London=5' }, 'place: it chooses the regions'],
  [{ candidates: 'London' }, 'no effect without --place'],
  [{ place: 3, candidates: 'London=2,Tokyo,Dallas' }, 'they have no weights'],
  [{ clientsIn: 'London=0' }, "the weight of 'London' must be a number above 0"],
  [{ clientsIn: 'London=2,Tokio' }, "clientsIn: unknown region 'Tokio'"],
  [{ clientsIn: 'London,london' }, 'named twice'],
])('%j is refused', (changed, reason) => {
  expect(() => checkComparison({ ...defaultComparison, protocols: ['raft'], ...changed })).toThrow(
    reason,
  )
})
