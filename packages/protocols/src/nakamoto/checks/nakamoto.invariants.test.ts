import type { Block } from '@quorate/bitcoin-rules/block'
import { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Coin } from '@quorate/bitcoin-rules/transaction-fields'
import { type Checker, encode, type NodeId, type Output } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { Receipt } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { forgeBranch, forgePayment } from '../testing/forged-blocks.ts'
import { ScriptedNetwork } from '../testing/scripted-network.ts'
import { nakamotoCheckers, nakamotoInvariants } from './nakamoto.invariants.ts'

/** Fresh checkers, and consecutively numbered events, ten seconds apart. */
function watching(network: ScriptedNetwork, attackers: readonly NodeId[] = []) {
  const nodes = network.hosts.map(({ self }) => self)
  const byzantine = new Set(attackers)
  const checkers = nakamotoCheckers({ nodes, parameters: network.node(0).parameters, byzantine })
  let event = 0
  const moment = () => {
    event += 1
    return { event, timeMicros: event * 10_000_000 }
  }
  const each = (call: (checker: Checker<Nakamoto>) => void) => {
    for (const checker of checkers) call(checker)
  }
  return {
    recorded: (node: NodeId, record: unknown) => {
      const at = moment()
      each((checker) => checker.recorded?.(node, record, at))
    },
    output: (node: NodeId, output: Output) => {
      const at = moment()
      each((checker) => checker.output?.(node, output, at))
    },
    replied: (node: NodeId, sequence: number, receipt: Receipt) => {
      const at = moment()
      const outcome = { kind: 'done', result: encode(Receipt, receipt) } as const
      each((checker) => checker.replied?.(node, { client: 0, sequence }, outcome, at))
    },
    crashed: (node: NodeId) => {
      const at = moment()
      each((checker) => checker.crashed?.(node, at))
    },
    restarted: (node: NodeId) => {
      const at = moment()
      each((checker) => checker.restarted?.(node, network.node(node), at))
    },
    /** @param afterMicros how long after the last event */
    finished: (afterMicros = 0) => {
      const at = { event: event + 1, timeMicros: event * 10_000_000 + afterMicros }
      const living = network.living
      each((checker) => checker.finished?.(living, at))
    },
    broken: () =>
      checkers.flatMap(({ violation }) =>
        violation === undefined ? [] : [[violation.property, violation.message]],
      ),
  }
}

/** Passes every record and output so far to the checkers. */
function replayToCheckers(network: ScriptedNetwork, watch: ReturnType<typeof watching>): void {
  for (const { self, records } of network.hosts) {
    let replayed = 0
    const replayRecords = (until: number) => {
      for (; replayed < until; replayed += 1) watch.recorded(self, records[replayed])
    }
    for (const { node, output, records: before } of network.outputs) {
      if (node !== self) continue
      replayRecords(before)
      watch.output(node, output)
    }
    replayRecords(records.length)
  }
}

function withChain(nodes: number, blocks: number) {
  const network = new ScriptedNetwork({ nodes })
  network.mineChain(0, blocks)
  const watch = watching(network)
  return { network, watch }
}

test('an honest run violates no property', () => {
  const { network, watch } = withChain(3, 12)
  replayToCheckers(network, watch)
  watch.finished()
  expect(watch.broken()).toEqual([])
})

describe('validity', () => {
  const rules: [string, RegExp, (network: ScriptedNetwork, parent: Nakamoto['tip']) => Block][] = [
    [
      'a wrong difficulty',
      /nBits/,
      (network, parent) => forge(network, parent, { bits: 0x1f00fffe }),
    ],
    [
      'a timestamp that is too early',
      /median/,
      (network, parent) => forge(network, parent, { time: 1 }),
    ],
    ['an excessive reward', /pays out/, (network, parent) => forge(network, parent, { extra: 1 })],
    [
      'a nonexistent coin',
      /no coin/,
      (network, parent) => {
        const nowhere = { id: 'cd'.repeat(32), index: 0 }
        const transactions = [forgePayment(network, 0, [nowhere], [{ to: 1, value: 1 }])]
        return forge(network, parent, { transactions })
      },
    ],
  ]

  function forge(
    network: ScriptedNetwork,
    parent: Nakamoto['tip'],
    wish: NonNullable<Parameters<typeof forgeBranch>[2][number]>,
  ): Block {
    return forgeBranch(network, parent, [wish])[0] as Block
  }

  test.for(rules)('a node that adopts a block with %s is reported', ([, message, make]) => {
    const { network, watch } = withChain(2, 8)
    replayToCheckers(network, watch)
    watch.recorded(1, { kind: 'block', block: make(network, network.node(0).tip), active: true })
    const [[property, violation] = []] = watch.broken()
    expect(property).toBe('validity')
    expect(violation).toMatch(/^node 1 adopted block [0-9a-f]{8} of height 9: /)
    expect(violation).toMatch(message)
  })

  test('descendants of an invalid block are invalid too', () => {
    const { network, watch } = withChain(2, 2)
    replayToCheckers(network, watch)
    const [bad, child] = forgeBranch(network, network.node(0).tip, [{ extra: 1 }, {}]) as [
      Block,
      Block,
    ]
    watch.recorded(0, { kind: 'block', block: bad, active: false })
    watch.recorded(0, { kind: 'block', block: child, active: false })
    expect(watch.broken()).toEqual([])
    watch.recorded(0, { kind: 'tip', block: child.id })
    expect(watch.broken()[0]?.[0]).toBe('validity')
  })

  test('a valid block that is marked invalid is reported, unless a client invalidated it', () => {
    const { network, watch } = withChain(2, 2)
    replayToCheckers(network, watch)
    const block = network.node(0).tip.id
    watch.recorded(1, { kind: 'mark', block, as: 'invalid by order' })
    expect(watch.broken()).toEqual([])
    watch.recorded(1, { kind: 'mark', block, as: 'invalid' })
    expect(watch.broken()[0]?.[1]).toMatch(
      /^node 1 holds block \w+ of height 2 invalid, which keeps/,
    )
  })
})

describe('validity of mined blocks', () => {
  const found = (block: Block) => ({ kind: 'mined', block: block.id, height: 3 }) as const

  test('a miner that does not adopt its own block is reported', () => {
    const { network, watch } = withChain(2, 2)
    replayToCheckers(network, watch)
    const [good, other] = forgeBranch(network, network.node(0).tip, [{}, {}]) as [Block, Block]
    watch.output(1, found(good))
    watch.recorded(1, { kind: 'block', block: good, active: true })
    watch.output(1, found(other))
    expect(watch.broken()).toEqual([])
    watch.finished()
    expect(watch.broken()[0]?.[1]).toMatch(/^node 1 found block \w+ of height 3, and refuses it/)
  })

  test('a miner that crashed is not reported', () => {
    const { network, watch } = withChain(2, 2)
    replayToCheckers(network, watch)
    watch.output(1, found(forgeBranch(network, network.node(0).tip, [{}])[0] as Block))
    watch.crashed(1)
    watch.finished()
    expect(watch.broken()).toEqual([])
  })
})

test('ignoring a correct peer is reported, and ignoring an attacker is not', () => {
  const { network } = withChain(3, 2)
  network.node(0).shun(1)
  const watch = watching(network, [1])
  replayToCheckers(network, watch)
  watch.finished()
  expect(watch.broken()).toEqual([])
  network.node(0).shun(2)
  watch.finished()
  expect(watch.broken()).toEqual([
    ['no honest peer is banned', 'node 0 ignores node 2, which is a correct node'],
  ])
})

test('a wallet that lacks a coin of its chain, or has one too many, is reported', () => {
  for (const change of [
    (wallet: Map<string, Coin>) => wallet.delete([...wallet.keys()][0] as string),
    (wallet: Map<string, Coin>) => wallet.set('nowhere:0', [...wallet.values()][0] as Coin),
  ]) {
    const { network, watch } = withChain(2, 3)
    replayToCheckers(network, watch)
    change(network.node(0).ownCoins as Map<string, Coin>)
    watch.finished()
    expect(watch.broken()).toEqual([['conservation of money', expect.stringContaining('wallet')]])
  }
})

describe('common prefix', () => {
  const adopted = (tip: Identifier, height: number, disconnected: number, connected: string[]) =>
    ({ kind: 'adopted', tip, height, disconnected, connected }) as const
  const chain = (name: string, length: number) =>
    Array.from({ length }, (_, i) => `${name}${i + 1}`.padStart(64, '0'))

  function watchingTwo() {
    return watching(new ScriptedNetwork({ nodes: 2 }))
  }

  test('two chains may differ in five blocks, and not in six', () => {
    for (const [length, expected] of [
      [5, []],
      [6, ['common prefix']],
    ] as const) {
      const watch = watchingTwo()
      const [left, right] = [chain('a', length), chain('b', length)]
      watch.output(0, adopted(left.at(-1) as string, length, 0, left))
      watch.output(1, adopted(right.at(-1) as string, length, 0, right))
      expect(watch.broken().map(([property]) => property)).toEqual(expected)
    }
  })

  test('a block that was final at one node is not disconnected by another', () => {
    const watch = watchingTwo()
    const left = chain('a', 6)
    watch.output(1, adopted(left[0] as string, 1, 0, left.slice(0, 1)))
    watch.output(0, adopted(left[5] as string, 6, 0, left))
    expect(watch.broken()).toEqual([])
    watch.output(1, adopted('b', 1, 1, ['b']))
    expect(watch.broken()[0]?.[1]).toMatch(
      /^node 1 disconnected block 000000a1 of height 1, which had 6 confirmations at node 0$/,
    )
  })

  test('a fork that ends before the final blocks is ignored', () => {
    const watch = watchingTwo()
    const left = chain('a', 5)
    const right = [...left.slice(0, 2), ...chain('b', 3)]
    watch.output(0, adopted(left[4] as string, 5, 0, left))
    watch.output(1, adopted(right[4] as string, 5, 0, right))
    const next = chain('c', 2)
    watch.output(0, adopted(next[1] as string, 7, 0, next))
    watch.output(1, adopted(next[1] as string, 7, 3, [...left.slice(2), ...next]))
    expect(watch.broken()).toEqual([])
  })

  test('a crashed node may restart with a shorter chain, but not with a different one', () => {
    const { network, watch } = withChain(2, 8)
    replayToCheckers(network, watch)
    watch.crashed(1)
    network.crash(1)
    network.host(1).records.length = 3
    network.host(1).durable = 3
    network.start(1)
    watch.restarted(1)
    expect(watch.broken()).toEqual([])
    network.crash(1)
    network.host(1).records.length = 0
    network.start(1)
    const other = forgeBranch(network, network.node(1).tip, [{ salt: 1 }])[0] as Block
    network.hand({ from: 0, to: 1, message: { kind: 'block', block: other, padding: 0 } })
    watch.recorded(0, { kind: 'block', block: other, active: false })
    watch.restarted(1)
    expect(watch.broken()[0]?.[1]).toMatch(/^at height 1 node 1 has block /)
  })
})

describe('most work', () => {
  test('a node that stays on a chain with less work is reported at the next block, or at the end', () => {
    const { network, watch } = withChain(2, 3)
    replayToCheckers(network, watch)
    const branch = forgeBranch(network, network.node(0).tip.ancestor(2), [{ salt: 1 }, { salt: 1 }])
    for (const block of branch) watch.recorded(1, { kind: 'block', block, active: false })
    expect(watch.broken()).toEqual([])
    watch.finished()
    expect(watch.broken()[0]).toEqual([
      'most work',
      expect.stringMatching(
        /^node 1 stays on block \w+ of height 3, though it has block \w+ of height 4 with more work$/,
      ),
    ])
  })

  test('it is not reported if a client invalidated the better branch, or that branch is invalid', () => {
    const { network, watch } = withChain(2, 3)
    replayToCheckers(network, watch)
    const parent = network.node(0).tip.ancestor(2)
    const bad = forgeBranch(network, parent, [{ salt: 1, extra: 1 }, { salt: 1 }])
    for (const block of bad) watch.recorded(0, { kind: 'block', block, active: false })
    const good = forgeBranch(network, parent, [{ salt: 2 }, { salt: 2 }])
    watch.recorded(1, { kind: 'mark', block: good[0]?.id, as: 'invalid by order' })
    for (const block of good) watch.recorded(1, { kind: 'block', block, active: false })
    watch.finished()
    expect(watch.broken()).toEqual([])
  })
})

describe('money', () => {
  test('a coin that is missing, or differs from the one that its chain created, is reported', () => {
    for (const tamper of [
      (coins: Map<string, Coin>, [name]: [string, Coin]) => coins.delete(name),
      (coins: Map<string, Coin>, [name, coin]: [string, Coin]) =>
        coins.set(name, { ...coin, value: coin.value + 1 }),
      (coins: Map<string, Coin>, [name, coin]: [string, Coin]) => {
        coins.delete(name)
        coins.set(`${'ee'.repeat(32)}:0`, coin)
      },
    ]) {
      const { network, watch } = withChain(2, 4)
      replayToCheckers(network, watch)
      const coins = new Map(network.node(1).coins.table)
      tamper(coins, [...coins][1] as [string, Coin])
      network.node(1).coins = CoinSet.of(coins)
      watch.finished()
      expect(watch.broken()[0]?.[0]).toBe('conservation of money')
    }
  })
})

describe('final payments', () => {
  function paid() {
    const { network, watch } = withChain(2, 8)
    const coin = {
      id: network.block(network.node(0).activeChain[1] as Identifier).transactions[0]
        ?.id as Identifier,
      index: 0,
    }
    const [first, second] = [1, 2].map((value) =>
      forgePayment(network, 0, [coin], [{ to: 1, value }]),
    ) as [ReturnType<typeof forgePayment>, ReturnType<typeof forgePayment>]
    replayToCheckers(network, watch)
    const parent = network.node(0).tip
    const blocks = [first, second].map(
      (transaction) => forgeBranch(network, parent, [{ transactions: [transaction] }])[0] as Block,
    )
    for (const block of blocks) watch.recorded(0, { kind: 'block', block, active: false })
    const violation = () =>
      watch.broken().find(([property]) => property === 'no double spend among final payments')?.[1]
    return { network, watch, violation, first, second, blocks: blocks as [Block, Block] }
  }

  test('two payments that spend the same coin are reported', () => {
    const { watch, violation, first, second, blocks } = paid()
    watch.recorded(0, { kind: 'payment', request: '0/1', transaction: first })
    watch.recorded(1, { kind: 'payment', request: '0/2', transaction: second })
    watch.replied(0, 1, { block: blocks[0].id, height: 9 })
    expect(violation()).toBeUndefined()
    watch.replied(1, 2, { block: blocks[1].id, height: 9 })
    expect(violation()).toMatch(/both spend [0-9a-f]{64}:0$/)
  })

  test('a payment that is not in the block named in its reply is reported', () => {
    const { watch, violation, first, blocks } = paid()
    watch.recorded(0, { kind: 'payment', request: '0/1', transaction: first })
    watch.replied(0, 1, { block: blocks[1].id, height: 9 })
    expect(violation()).toMatch(/which does not contain it$/)
  })

  test('a payment whose block ends up in no chain is reported', () => {
    const { network, watch, violation, first, blocks } = paid()
    watch.recorded(0, { kind: 'payment', request: '0/1', transaction: first })
    watch.replied(0, 1, { block: blocks[0].id, height: 9 })
    network.mineChain(1, 6)
    watch.finished()
    expect(violation()).toMatch(/ of height 9, but node 0 has [0-9a-f]{8} there$/)
  })
})

describe('liveness', () => {
  test('a miner that is shut out is reported', () => {
    const { network, watch } = withChain(2, 1)
    const { activeChain } = network.node(0)
    for (let i = 0; i < 50; i += 1) {
      watch.output(0, {
        kind: 'mined',
        block: i === 0 ? (activeChain[1] as string) : `kept ${i}`,
        height: 1,
      })
      watch.output(1, { kind: 'mined', block: `lost ${i}`, height: 1 })
      activeChain.push(`kept ${i}`)
    }
    watch.finished()
    expect(watch.broken()).toContainEqual([
      'chain quality',
      'only 0 of node 1’s 50 blocks are in the best chain, compared with 50 of 100 overall',
    ])
  })

  test.each([
    [52, 48, false],
    [48, 52, true],
  ])('%d honest blocks and %d attacker blocks: violation is %s', (honest, own, isBroken) => {
    const network = new ScriptedNetwork({ nodes: 2, verifyFold: false })
    network.mineChain(0, honest)
    network.mineChain(1, own)
    // The checkers do not observe the attacker. They learn its blocks from the honest node's chain.
    const watch = watching(network, [1])
    for (const record of network.host(0).records) watch.recorded(0, record)
    watch.finished()
    const [, violation] = watch.broken().find(([property]) => property === 'chain quality') ?? []
    expect(violation).toBe(
      isBroken ? `of the 100 blocks of the best chain ${own} are the attackers'` : undefined,
    )
  })

  test('a chain that is too short is not checked for attacker blocks', () => {
    const network = new ScriptedNetwork({ nodes: 2 })
    network.mineChain(1, 20)
    const watch = watching(network, [1])
    for (const record of network.host(0).records) watch.recorded(0, record)
    watch.finished()
    expect(watch.broken().map(([property]) => property)).not.toContain('chain quality')
  })
})

describe('the state invariants', () => {
  const broken = (network: ScriptedNetwork) => {
    const nodes = network.living
    return nakamotoInvariants.filter((one) => one.broken(nodes)).map(({ property }) => property)
  }

  test('hold, and detect corrupted state', () => {
    const { network } = withChain(2, 8)
    expect(broken(network)).toEqual([])
    network.node(0).coins = CoinSet.of(new Map())
    expect(broken(network)).toEqual(['conservation of money'])
  })

  test('detect chains that differ below their last five blocks', () => {
    const network = new ScriptedNetwork({ nodes: 2 })
    network.pass = () => undefined
    network.mineChain(0, 6)
    network.mineChain(1, 1)
    expect(broken(network)).toEqual(['common prefix'])
  })

  test('detect a tip with less work than another known block', () => {
    const { network } = withChain(2, 3)
    const node = network.node(0)
    node.disconnect(node.tip)
    expect(broken(network)).toContain('blocks link to their parents')
    node.apply({ kind: 'tip', block: node.activeChain.at(-1) as Identifier })
    expect(broken(network)).toEqual(['most work'])
  })
})
