import type { Random } from '@quorate/primitives/random'
import type { PlannedRequest } from '../system-test-plan.ts'

// A race may have a window of a millisecond or less, which requests that are 100 ms apart rarely hit.

const shareOfSeeds = 0.6
const maxBurstSize = 8

/**
 * In some seeds, moves runs of consecutive requests together, and gives each request of a run to a different client.
 * Most runs are sent at one instant. The others are spread over a few milliseconds.
 */
export function withBursts(
  requests: readonly PlannedRequest[],
  concurrency: number,
  random: Random,
): readonly PlannedRequest[] {
  if (concurrency < 2 || !random.bernoulli(shareOfSeeds)) return requests
  const burstProbability = random.pick([0.1, 0.3, 0.6])
  const moved: PlannedRequest[] = []
  while (moved.length < requests.length) {
    const first = requests[moved.length] as PlannedRequest
    const isBurst = random.bernoulli(burstProbability)
    const size = isBurst ? 2 + random.below(Math.min(concurrency, maxBurstSize) - 1) : 1
    const maxGapMs = random.pick([0, 0, 0, 1, 4])
    let { atMicros } = first
    for (const [i, request] of requests.slice(moved.length, moved.length + size).entries()) {
      moved.push({ ...request, atMicros, client: (first.client + i) % concurrency })
      if (maxGapMs > 0) atMicros += 1_000 * (1 + random.below(maxGapMs))
    }
  }
  return moved.sort((one, other) => one.atMicros - other.atMicros)
}
