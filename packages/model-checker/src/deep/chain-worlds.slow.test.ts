import { Random } from '@quorate/primitives/random'
import { utf8Bytes } from '@quorate/primitives/utf8'
import type { CheckWorld, Protocol, RequestId } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { catalogue } from '@quorate/protocols'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import { describe, expect, test } from 'vitest'
import { explore } from '../search/exploration.ts'
import { worldOptions } from '../setup/world-options.ts'
import { MinedChain, SlotChain, slotMicros } from '../testing/longest-chain.ts'
import { chainWorlds } from './chain-worlds.ts'
import { DeepSearch } from './deep-search.ts'

type Members = Partial<ProtocolDeclaration<MinedChain | SlotChain>>

let defined = 0

function chain(members: Members): Protocol {
  defined += 1
  return defineProtocol<MinedChain | SlotChain>({
    name: `derived-chain-${defined}`,
    family: 'proof-of-work',
    shape: 'chain',
    node: MinedChain,
    blockIntervalMicros: () => slotMicros,
    requests: { submit: (transaction, awaits) => ({ kind: 'submit', transaction, awaits }) },
    ...members,
  }) as unknown as Protocol
}

const signed = (members: Members = {}) => chain({ family: 'crash', node: SlotChain, ...members })

const worldsOf = (protocol: Protocol) =>
  chainWorlds(protocol, new ClusterSizes(protocol), 1, new Random(1))

/** A short deep search of the smallest world. */
function searched(protocol: Protocol, change: Partial<CheckWorld> = {}) {
  const world = { ...(worldsOf(protocol)[0] as CheckWorld), ...change }
  const steps = 40_000
  const search = new DeepSearch(worldOptions(protocol, world), { seed: 1, steps, liveness: true })
  search.advance(steps)
  return search.result()
}

describe('the small worlds', () => {
  test('a lone miner finalises blocks and gives a final receipt', () => {
    const protocol = chain({})
    const result = explore(worldOptions(protocol, protocol.worlds?.[0] as CheckWorld))
    expect([result.complete, result.violation]).toEqual([true, undefined])
    expect(result.examined).toMatchObject({
      'the head extends the finalised block': { count: 11 },
      'receipts are valid': { count: 1 },
    })
  })

  test('one confirmation is not blamed for a fork, and agreement is not claimed', () => {
    const protocol = chain({})
    const world = { ...(protocol.worlds?.[1] as CheckWorld), parameters: { depth: 1 } }
    const { complete, violation, examined } = explore(worldOptions(protocol, world))
    expect([complete, violation]).toEqual([true, undefined])
    expect(examined?.['finalised blocks agree']?.count).toBe(0)
    const checked = explore(worldOptions(protocol, { ...world, finality: 'checked' }))
    expect(checked.violation?.property).toBe('finalised blocks agree')
  })

  test('a receipt must name a block that has the transaction', () => {
    class Hasty extends MinedChain {
      override indexOf(): number {
        return this.blocks.length - 1
      }
    }
    const protocol = chain({
      node: Hasty,
      hasTransaction: ({ blocks }, block, [first = 0]) =>
        blocks.some(({ id, transactions }) => id === block && transactions.includes(first)),
    })
    const { violation } = explore(worldOptions(protocol, protocol.worlds?.[1] as CheckWorld))
    expect(violation?.message).toContain('which does not have it')
  })

  test('a receipt must not name a block that the node has never adopted', () => {
    class Inventive extends MinedChain {
      override propose(_: unknown, request: RequestId): void {
        this.host.reply(request, { kind: 'done', result: utf8Bytes('elsewhere') })
      }
    }
    const protocol = chain({ node: Inventive, hasTransaction: () => true })
    const { violation } = explore(worldOptions(protocol, protocol.worlds?.[1] as CheckWorld))
    expect(violation?.message).toContain('which is not on its chain')
  })
})

describe('the worlds of the deep search', () => {
  test('finality by depth is blamed only if the chain claims it under any delay', () => {
    expect(searched(signed()).violation?.property).toMatch(/finalised block/)
    expect(searched(signed({ synchrony: 'synchronous' })).violation).toBeUndefined()
  })

  test.each([2, 1000])('a mined chain with %d confirmations holds, and is healed', (depth) => {
    const { violation, healedStates } = searched(chain({}), { parameters: { depth } })
    expect(violation).toBeUndefined()
    expect(healedStates).toBeGreaterThan(0)
  })

  test('a miner that drops final blocks for any late block is blamed', () => {
    class Fickle extends MinedChain {
      override prefers(): boolean {
        return true
      }
    }
    expect(searched(chain({ node: Fickle })).violation?.message).toContain('disconnected block')
  })

  test('a chain that stops growing is blamed, but one with rare blocks is not', () => {
    class Halting extends SlotChain {
      override leads(slot: number): boolean {
        return this.blocks.length < 2 && super.leads(slot)
      }
    }
    class Rare extends SlotChain {
      override leads(slot: number): boolean {
        return slot % 500 === 0 && this.host.self === 0
      }
    }
    const members = { synchrony: 'synchronous', requests: {} } as const
    expect(searched(signed({ ...members, node: Halting })).violation?.property).toBe('chain growth')
    const rare = signed({ ...members, node: Rare, blockIntervalMicros: () => 500 * slotMicros })
    expect(searched(rare).violation).toBeUndefined()
  })

  test('names differ, and the twins stay within the declared stake', () => {
    const worlds = worldsOf(signed({ family: 'proof-of-stake', synchrony: 'synchronous' }))
    expect(new Set(worlds.map(({ name }) => name)).size).toBe(worlds.length)
    const shares = worlds.map(({ nodes, twins = [], stakes }) => {
      const total = stakes?.reduce((sum, stake) => sum + stake) ?? nodes
      return twins.reduce((sum, { node }) => sum + (stakes?.[node] ?? 1), 0) / total
    })
    expect(Math.max(...shares)).toBe(1 / 4)
  })

  test('no built-in protocol gets one', () => {
    expect(catalogue.flatMap((protocol) => worldsOf(protocol))).toEqual([])
  })
})
