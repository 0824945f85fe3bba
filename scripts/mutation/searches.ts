import {
  type CheckWorld,
  checkLiveness,
  Exploration,
  ImpossibleOpening,
  worldOptions,
} from '@quorate/model-checker'
import { DeepSearch, sampleSettings } from '@quorate/model-checker/deep/deep-search'
import type { Protocol } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols'
import { campaignRun } from '@quorate/simulator/experiments'

/** One world of the model checker, by its name, or one chaos run, by its seed. */
export type SearchName = { readonly world: string } | { readonly seed: number }

export interface SearchResult {
  /** A description of the failure; undefined if every property held, or if the world was skipped. */
  readonly failure: string | undefined
  /** The trace hash or the state counts: it changes if the protocol behaves differently. */
  readonly fingerprint: string
}

/** A search that yields between slices of its work, so that several can share a budget. */
export type Search = Generator<void, SearchResult>

const statesPerSlice = 5_000
const stepsPerSlice = 200

/** The default worlds of `quorate check`, and the first runs of the campaign. */
export function searchNames(protocolName: string, runs: number): SearchName[] {
  const { worlds = [] } = variantNamed(protocolName).protocol
  return [
    ...worlds.map(({ name }) => ({ world: name })),
    ...Array.from({ length: runs }, (_, index) => ({ seed: index + 1 })),
  ]
}

export function* search(protocolName: string, name: SearchName): Search {
  const { protocol } = variantNamed(protocolName)
  try {
    if ('seed' in name) {
      // Every chaos run of an unmutated protocol holds, so the campaign also fails on an inconclusive one.
      const { verdict, because, traceHash } = campaignRun(protocolName, name.seed)
      const failure = verdict === 'held' ? undefined : `${verdict}: ${because}`
      return { failure, fingerprint: String(traceHash) }
    }
    const world = protocol.worlds?.find((known) => known.name === name.world)
    return yield* modelCheck(protocol, world as CheckWorld)
  } catch (error) {
    if (error instanceof ImpossibleOpening) return { failure: undefined, fingerprint: 'skipped' }
    return { failure: `exception: ${String(error)}`, fingerprint: 'exception' }
  }
}

export function completeSearch(protocolName: string, name: SearchName): SearchResult {
  const running = search(protocolName, name)
  for (;;) {
    const step = running.next()
    if (step.done) return step.value
  }
}

function* modelCheck(protocol: Protocol, world: CheckWorld): Search {
  const options = worldOptions(protocol, world)
  const exploration = world.large
    ? new DeepSearch(options, sampleSettings)
    : new Exploration(options)
  const slice = world.large ? stepsPerSlice : statesPerSlice
  while (exploration.advance(slice)) yield
  const result = exploration.result()
  const goal = world.liveness ? protocol.eventually : undefined
  const violation =
    result.violation ??
    (goal && exploration instanceof Exploration
      ? checkLiveness(exploration, goal).violation
      : undefined)
  return {
    failure: violation && `violated: ${violation.property}: ${violation.message}`,
    fingerprint: `${result.uniqueStates} ${result.generatedStates} ${result.nodeStates}`,
  }
}
