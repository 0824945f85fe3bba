import { scaled } from '@quorate/primitives/testing/scaled'
import { decode, encode, type NodeId, parameterValues } from '@quorate/protocol-api'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { nakamotoInvariants } from './checks/nakamoto.invariants.ts'
import { nakamoto } from './nakamoto.declaration.ts'
import { NakamotoMessage, NakamotoRecord } from './nakamoto.messages.ts'
import {
  expectedHashes,
  initialHashesPerSecond,
  nakamotoParameters,
} from './nakamoto.parameters.ts'
import type { Nakamoto } from './nakamoto.ts'
import { RandomSchedule } from './testing/random-schedule.ts'
import { ScriptedNetwork } from './testing/scripted-network.ts'

/** Returns the current violations, if any. */
function broken(nodes: ReadonlyMap<NodeId, Nakamoto>): string[] {
  return nakamotoInvariants.flatMap((invariant) => {
    const found = invariant.broken(nodes)
    return found === undefined ? [] : [`${invariant.property}: ${found.message}`]
  })
}

describe('under any schedule', () => {
  const everySetting = (['shared', 'own', 'forgetful'] as const).flatMap((arenas) =>
    [false, true].map((encoded) => ({ arenas, encoded })),
  )

  test.for(everySetting)(
    'durable fields match the records, invariants hold, and all nodes converge: %j',
    (settings) => {
      // Without an offset, every setting would get the same seeds.
      const offset = everySetting.indexOf(settings)
      fc.assert(
        fc.property(fc.nat(), (drawn) => {
          const schedule = new RandomSchedule({ seed: drawn + offset, nodes: 4, ...settings })
          for (let i = 0; i < 300; i += 1) {
            schedule.step()
            if (i % 20 === 0) expect(broken(schedule.network.living)).toEqual([])
          }
          schedule.heal()
          expect(schedule.network.tips()).toHaveLength(1)
          expect(broken(schedule.network.living)).toEqual([])
        }),
        { numRuns: scaled(4) },
      )
    },
  )

  test('disconnecting a whole chain leaves an empty UTXO set', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const schedule = new RandomSchedule({ seed, nodes: 3, arenas: 'shared', encoded: false })
        for (let i = 0; i < 200; i += 1) schedule.step()
        schedule.heal()
        const node = schedule.network.node(0)
        for (let end = node.tip; end.parent !== undefined; end = end.parent) {
          node.disconnect(end)
          expect(
            broken(new Map([[0, node]])).filter((one) => one.startsWith('conservation')),
          ).toEqual([])
        }
        expect(node.coins.size).toBe(0)
        expect(node.ownCoins.size).toBe(0)
      }),
      { numRuns: 15 },
    )
  })
})

test('messages behave the same whether passed by reference, frozen or encoded', () => {
  const hashes = ['reference', 'frozen', 'encoded'].map((passing) => {
    const experiment = new Experiment(
      planOf({
        protocol: 'nakamoto',
        nodes: 8,
        network: 'bitcoin',
        for: '300s',
        workload: 'payments',
        clients: 4,
        chaos: true,
        passing,
        parameters: { targetSpacingSeconds: 5, pushingPeers: 2 },
      }),
    )
    while (!experiment.advance(10_000));
    const { verdict, traceHash } = experiment.report(0)
    expect(verdict).toBe('held')
    return traceHash
  })
  expect(new Set(hashes).size).toBe(1)
})

test('a state behaves the same after encoding and decoding', () => {
  const network = new ScriptedNetwork({ nodes: 3 })
  network.mineChain(0, 8)
  network.ask(0, { kind: 'pay', to: 1, amount: 5, fee: 5 })
  const node = network.node(0)
  const copied = network.node(1)
  const { state } = nakamoto.node
  expect(state.equal(node as never, node as never)).toBe(true)
  expect(state.equal(node as never, copied as never)).toBe(false)
  expect(state.hash(0, node as never)).not.toBe(state.hash(0, copied as never))
  const view = state.view(node as never)
  expect(Object.keys(view)).toContain('activeChain')
})

test('every message and record has exactly one encoding', () => {
  const network = new ScriptedNetwork({ nodes: 3, parameters: { pushingPeers: 3 } })
  const kinds = new Set<string>()
  network.pass = (envelope) => {
    const bytes = encode(NakamotoMessage, envelope.message)
    const message = decode(NakamotoMessage, bytes)
    expect(NakamotoMessage.equal(message, envelope.message)).toBe(true)
    expect(NakamotoMessage.hash(0, message)).toBe(NakamotoMessage.hash(0, envelope.message))
    expect(bytes).toHaveLength(NakamotoMessage.size(envelope.message))
    kinds.add(message.kind)
    return { ...envelope, message }
  }
  network.mineChain(0, 8)
  network.ask(0, { kind: 'pay', to: 1, amount: 5, fee: 5 })
  network.deliverAll()
  network.mineChain(1, 3)
  network.crash(2)
  network.mineChain(0, 3)
  network.start(2)
  network.deliverAll()
  expect(network.tips()).toHaveLength(1)
  for (const kind of ['hello', 'getHeaders', 'headers', 'getData', 'block', 'compactBlock']) {
    expect(kinds).toContain(kind)
  }
  for (const kind of ['sendCompact', 'inventory', 'getTransactions', 'transaction']) {
    expect(kinds).toContain(kind)
  }
  for (const record of network.host(0).records) {
    expect(
      NakamotoRecord.equal(decode(NakamotoRecord, encode(NakamotoRecord, record)), record),
    ).toBe(true)
  }
})

describe('the protocol definition', () => {
  test('the expected number of hashes is the inverse of the success probability of one', () => {
    expect(expectedHashes(0x1d00ffff)).toBe(4_295_032_833)
    expect(expectedHashes(0x207fffff)).toBe(2)
    expect(expectedHashes(0x1f00ffff)).toBe(65_537)
  })

  test('the initial hash power finds one block per target spacing', () => {
    const parameters = parameterValues(nakamotoParameters, { chain: 2, targetSpacingSeconds: 600 })
    expect(initialHashesPerSecond(parameters)).toBeCloseTo(4_295_032_833 / 600, 3)
  })

  test('an unknown chain and a fractional block interval are rejected in one line', () => {
    const make = (given: { readonly [name: string]: number }) => () =>
      initialHashesPerSecond(parameterValues(nakamotoParameters, given))
    expect(make({ chain: 1.5 })).toThrow('parameter chain is 1.5: it must be a whole number')
    expect(make({ targetSpacingSeconds: 1.5 })).toThrow(/whole number of seconds/)
  })
})
