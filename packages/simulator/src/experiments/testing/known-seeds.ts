import { campaignRun, type Hunt } from '../campaign.ts'

/** For the planted bugs whose search is long, the first seed that exposes each. */
const knownSeeds: { readonly [variant: string]: number } = {
  'dls+locks-ignored': 110,
  'gasper+always-builds-on-head': 19,
  'gasper+equivocators-count': 9,
  'hotstuff+liveness-rule-removed': 14,
  'minimmit+timeout-after-vote': 5,
  'mysticeti+anchor-too-early': 23,
  'mysticeti+few-non-votes-skip': 23,
  'nakamoto+retarget-off-by-one': 3,
  'paxos+lowest-ballot': 226,
  'pbft+acceptance-not-persisted': 7,
  'pbft+any-request-resets-timer': 16,
  'pbft+retry-applied-twice': 5,
  'pbft+state-parts-unverified': 10,
  'pbft+timeouts-do-not-grow': 27,
  'pbft+timeouts-too-long': 20,
  'pbft+view-change-of-another-view': 5,
  'simplex+skipped-views-unchecked': 8,
  'tendermint+polka-unchecked': 38,
}

/** The seeds from 1 to `count`, with `known` first. The others are needed only if a code change has moved the bug. */
export function seedsStartingAt(known: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => 1 + ((known - 1 + i) % count))
}

/** Like `hunt`, but starts at the seed that is known to expose the bug. `runs` is the seed that exposed it. */
export function huntFromKnownSeed(variant: string, maxRuns: number): Hunt {
  for (const seed of seedsStartingAt(knownSeeds[variant] ?? 1, maxRuns)) {
    const report = campaignRun(variant, seed)
    if (report.verdict === 'violated') return { runs: seed, found: report }
  }
  return { runs: maxRuns, found: undefined }
}
