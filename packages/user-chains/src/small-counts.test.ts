import { Random } from '@quorate/primitives/random'
import type { ParameterDeclaration, Protocol } from '@quorate/protocol-api'
import {
  guessedParameters,
  guessedValues,
  smallCounts,
} from '@quorate/protocol-api/worlds/small-counts'
import { drawValuesToTry } from '@quorate/protocol-api/worlds/values-to-try'
import { catalogue, variantNamed } from '@quorate/protocols'
import { expect, test } from 'vitest'
import { defineChain } from './define-chain.ts'

const count = { what: '', unit: 'items', initial: 100, minimum: 1, maximum: 1_000 }

const drawsFor = (protocol: Protocol, given = {}) =>
  Array.from({ length: 40 }, (_, seed) =>
    drawValuesToTry(protocol, protocol.defaultNodes ?? 4, given, new Random(seed)),
  )

const namesIn = (draws: readonly object[]) => [...new Set(draws.flatMap(Object.keys))].sort()

test.each<[Partial<ParameterDeclaration>, number[]]>([
  [{}, [1, 2, 3, 5]],
  [{ unit: '' }, [1, 2, 3, 5]],
  [{ unit: 'requests per second' }, [1, 2, 3, 5]],
  [{ unit: 'requests at a time' }, [1, 2, 3, 5]],
  [{ unit: 'request(s)' }, [1, 2, 3, 5]],
  [{ unit: 'entries in a checkpoint interval' }, [1, 2, 3, 5]],
  [{ minimum: 0, initial: 3 }, [0, 1, 2]],
  [{ minimum: 10 }, [10]],
  [{ minimum: -5, initial: -1 }, [-5]],
  [{ initial: 1, maximum: 4 }, [2, 3]],
  [{ unit: 'bytes' }, [24, 64]],
  [{ unit: 'bytes', initial: 3 }, [1, 2]],
  [{ initial: 3, maximum: 3 }, []],
  [{ initial: 2.5 }, []],
  [{ valuesToTry: [] }, []],
])('a parameter with %j gets the guesses %j', (declaration, values) => {
  expect(guessedValues({ ...count, ...declaration })).toEqual(values)
})

test.each(
  'ms,s,µs,us,ns,sec,Seconds,milliseconds,minutes,ticks,block intervals,time in ms,ms per attempt,second(s),% of the stake,parts in a million,%,per cent,percent,probability,ppm'.split(
    ',',
  ),
)('nothing is guessed for the unit %s', (unit) => {
  expect(guessedValues({ ...count, unit })).toEqual([])
})

test('a search without guesses takes the same random numbers', () => {
  const protocol = { node: { schema: { parameters: { size: count } } } } as unknown as Protocol
  const [guessing, plain] = [new Random(1), new Random(1)]
  expect(smallCounts({ protocol }, 3, {}, guessing)).toHaveProperty('size')
  expect(smallCounts({ protocol, withoutGuesses: true }, 3, {}, plain)).toEqual({})
  expect(plain.nextUint32()).toBe(guessing.nextUint32())
})

test('every count of a built-in protocol, and every count that a chain inherits, declares its values', () => {
  const chain = defineChain({ name: 'without-parameters' }) as unknown as Protocol
  expect([...catalogue, chain].flatMap((protocol) => guessedParameters(protocol, {}))).toEqual([])
})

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

test('a given parameter stays, and a window still spans a checkpoint', () => {
  const draws = drawsFor(variantNamed('pbft').protocol, { checkpointInterval: 7 })
  expect(namesIn(draws)).not.toContain('checkpointInterval')
  expect(new Set(draws.flatMap(({ logWindow }) => logWindow ?? []))).toEqual(new Set([10]))
})
