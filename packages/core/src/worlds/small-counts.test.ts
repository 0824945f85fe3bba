import { expect, test } from 'vitest'
import { Random } from '../base/random.ts'
import type { Protocol } from '../model/index.ts'
import { parameterValues } from '../model/parameters.ts'
import { catalogue, variantNamed } from '../protocols/index.ts'
import { smallCounts } from './small-counts.ts'

const drawsFor = (protocol: Protocol, given = {}) =>
  Array.from({ length: 40 }, (_, seed) =>
    smallCounts(protocol, protocol.defaultNodes ?? 4, given, new Random(seed)),
  )

const namesIn = (draws: readonly object[]) => [...new Set(draws.flatMap(Object.keys))].sort()

test('only thresholds, batch sizes and windows of the built-in protocols are lowered', () => {
  const lowered = catalogue
    .map((protocol) => `${protocol.name}: ${namesIn(drawsFor(protocol)).join(' ')}`)
    .filter((line) => !line.endsWith(' '))
  expect(lowered).toEqual([
    'multi-paxos: maxAcceptsInFlight maxBytesPerAccept maxSlotsAsked maxSlotsPerAccept maxSnapshotBytesAsked snapshotPieceBytes snapshotSlots trailingSlots window',
    'raft: maxAppendsInFlight maxAppliedAtOnce maxBytesInFlight maxBytesPerAppend maxEntriesPerAppend snapshotChunkBytes snapshotEntries trailingEntries',
    'pbft: checkpointInterval logWindow maxBatch maxInFlight statePartBytes',
    'tendermint: maxRequestsPerBlock snapshotBlocks trailingBlocks',
    'hotstuff: checkpointBlocks maxBlocksPerReply maxRequestsPerBlock',
    'simplex: checkpointBlocks maxRequestsPerBlock maxViewsPerReply',
    'minimmit: checkpointBlocks maxRequestsPerBlock maxViewsPerReply',
    'mysticeti: checkpointRounds maxRequestsPerBlock maxRoundsPerReply',
    'gasper: maxBlocksPerReply maxTransactionsPerBlock',
    'praos: maxTransactionsPerBlock',
    'snowman: maxTransactionsPerBlock',
  ])
})

test('each protocol accepts the values', () => {
  for (const protocol of catalogue)
    for (const drawn of drawsFor(protocol)) {
      const values = parameterValues(protocol.node.schema.parameters, drawn)
      const nodes = protocol.defaultNodes ?? 4
      expect(() => protocol.checkParameters?.(values, nodes, false)).not.toThrow()
    }
})

test('a given parameter stays, and a window still spans two checkpoints', () => {
  const draws = drawsFor(variantNamed('pbft').protocol, { checkpointInterval: 7 })
  expect(namesIn(draws)).not.toContain('checkpointInterval')
  expect(new Set(draws.flatMap(({ logWindow }) => logWindow ?? []))).toEqual(new Set([14]))
})
