import { describe, expect, test } from 'vitest'
import { Nakamoto } from '../../nakamoto.ts'
import { ScriptedNetwork } from '../../testing/scripted-network.ts'
import { BlockWithholding } from './block-withholding.ts'
import { DoubleSpend } from './double-spend.ts'
import { Eclipse } from './eclipse.ts'
import { InvalidBlocks } from './invalid-blocks.ts'
import { MalleatedTransactions } from './malleated-transactions.ts'
import { OptimalSelfishMining } from './optimal-selfish-mining.ts'
import { SelfishMining } from './selfish-mining.ts'
import { TimeWarp } from './time-warp.ts'

/** Node 0 attacks; the others, which are linked with it and each other, are honest. */
function attackedBy(
  attack: typeof Nakamoto,
  options: {
    readonly nodes?: number
    readonly parameters?: { readonly [name: string]: number }
    readonly linked?: (left: number, right: number) => boolean
  } = {},
): ScriptedNetwork {
  return new ScriptedNetwork({
    nodes: 3,
    classOf: (node) => (node === 0 ? attack : Nakamoto),
    ...options,
  })
}

/** A node finds blocks, ten seconds apart. Messages are delivered unless `quiet` is set. */
function mine(network: ScriptedNetwork, node: number, blocks = 1, quiet = false): void {
  for (let i = 0; i < blocks; i += 1) {
    network.now += 10_000_000
    const host = network.host(node)
    network.mine(host.self)
    if (!quiet) network.deliverAll()
  }
}

const heights = (network: ScriptedNetwork) =>
  [...network.living.values()].map(({ tip }) => tip.height)

describe('selfish mining', () => {
  test('withholds its blocks, and publishes them when its lead drops to one', () => {
    const network = attackedBy(SelfishMining)
    mine(network, 0, 3)
    expect(heights(network)).toEqual([0, 0, 0])
    mine(network, 1)
    expect(heights(network)).toEqual([1, 1, 1])
    mine(network, 1)
    // The pool had three blocks and the others two. It publishes all three, and theirs become stale.
    expect(heights(network)).toEqual([3, 3, 3])
    expect(network.tips()).toHaveLength(1)
    expect((network.node(0) as SelfishMining).secret).toEqual([])
  })

  test('adopts an honest block if it has no private block', () => {
    const network = attackedBy(SelfishMining)
    mine(network, 1)
    expect(heights(network)).toEqual([1, 1, 1])
    expect((network.node(0) as SelfishMining).secretTip.height).toBe(1)
  })

  test('ties with one block against one, and wins with the next', () => {
    const network = attackedBy(SelfishMining, { parameters: { attackGamma: 1 } })
    mine(network, 0)
    mine(network, 1)
    const attacker = network.node(0) as SelfishMining
    expect(attacker.race).toBe('active')
    expect(attacker.shown).toBe(1)
    // Node 1 keeps its own block. The network determines which block the others see first.
    mine(network, 0)
    expect(heights(network)).toEqual([2, 2, 2])
    expect(network.tips()).toHaveLength(1)
    expect(network.node(1).tip.id).toBe(attacker.tip.id)
  })

  test('gives up its one block when others win the tie', () => {
    const network = attackedBy(SelfishMining)
    mine(network, 0)
    mine(network, 1)
    mine(network, 1)
    const attacker = network.node(0) as SelfishMining
    expect(attacker.secret).toEqual([])
    expect(attacker.tip.id).toBe(network.node(1).tip.id)
  })

  test('has its tied block in the chain when others build on it', () => {
    const network = attackedBy(SelfishMining, { parameters: { attackGamma: 1 } })
    mine(network, 0)
    const own = (network.node(0) as SelfishMining).secretTip.id
    // The pool's block reaches node 2 before that of node 1 does.
    network.pass = (envelope) => (envelope.from === 1 && envelope.to === 2 ? undefined : envelope)
    mine(network, 1)
    network.pass = (envelope) => envelope
    expect(network.node(2).tip.id).toBe(own)
    mine(network, 2)
    expect(network.node(1).activeChain[1]).toBe(own)
    expect((network.node(0) as SelfishMining).secret).toEqual([])
  })

  test('loses its private blocks in a crash, and continues on the public chain', () => {
    const network = attackedBy(SelfishMining)
    mine(network, 1, 2)
    mine(network, 0, 2)
    network.crash(0)
    network.start(0)
    network.deliverAll()
    expect((network.node(0) as SelfishMining).secretTip.height).toBe(2)
    mine(network, 1)
    expect(heights(network)).toEqual([3, 3, 3])
  })

  test('does not relay the blocks of others', () => {
    const apart = (left: number, right: number) => left === 0 || right === 0
    const network = attackedBy(SelfishMining, { linked: apart })
    mine(network, 1)
    expect(heights(network)).toEqual([1, 1, 0])
  })
})

describe('optimal selfish mining', () => {
  test('keeps mining one block behind, if its policy prescribes that', () => {
    const parameters = { attackHashShare: 0.45, attackTruncation: 10 }
    const network = attackedBy(OptimalSelfishMining, { parameters })
    mine(network, 0)
    mine(network, 1, 2)
    const attacker = network.node(0) as OptimalSelfishMining
    expect(attacker.secret).toHaveLength(1)
    mine(network, 0, 2)
    expect(heights(network)).toEqual([3, 3, 3])
    expect(network.node(1).tip.id).toBe(attacker.tip.id)
  })
})

describe('double spend', () => {
  const parameters = { attackConfirmations: 2, attackGiveUp: 4 }

  /** The attacker has a coin that it can spend. */
  function prepared(): { network: ScriptedNetwork; attacker: DoubleSpend } {
    const network = attackedBy(DoubleSpend, { parameters })
    mine(network, 0)
    mine(network, 1, 5)
    const attacker = network.node(0) as DoubleSpend
    expect(attacker.attacking).toBe(true)
    return { network, attacker }
  }

  test('mines honestly until it has a coin', () => {
    const network = attackedBy(DoubleSpend, { parameters })
    mine(network, 0, 2)
    expect(heights(network)).toEqual([2, 2, 2])
    expect((network.node(0) as DoubleSpend).attacking).toBe(false)
  })

  test('pays the merchant once it is one block ahead, and reverses the payment after two confirmations', () => {
    const { network, attacker } = prepared()
    expect(attacker.sent).toBe(false)
    mine(network, 0)
    const { payment } = attacker
    expect(attacker.sent).toBe(true)
    expect(network.node(1).pool.has(payment?.id ?? '')).toBe(true)
    mine(network, 1, 2)
    expect(network.node(1).confirmedHeight(payment as never)).toBe(7)
    mine(network, 0, 2)
    expect(attacker.successes).toBe(1)
    expect(network.tips()).toHaveLength(1)
    expect(network.node(1).confirmedHeight(payment as never)).toBe(0)
    expect(network.node(1).pool.has(payment?.id ?? '')).toBe(false)
  })

  test('waits for the merchant, however far ahead it is', () => {
    const { network, attacker } = prepared()
    mine(network, 0, 5)
    expect(heights(network)).toEqual([6, 6, 6])
    mine(network, 1, 2)
    expect(attacker.successes).toBe(1)
    expect(heights(network)).toEqual([11, 11, 11])
  })

  test('restarts if another node finds a block before it is ahead', () => {
    const { network, attacker } = prepared()
    const { payment } = attacker
    mine(network, 1)
    expect(attacker.attempts).toBe(0)
    expect(attacker.sent).toBe(false)
    expect(attacker.payment).not.toBe(payment)
    mine(network, 0)
    expect(attacker.secretTip.height).toBe(8)
  })

  test('gives up when it is too far behind: the merchant keeps the money', () => {
    const { network, attacker } = prepared()
    mine(network, 0)
    const { payment } = attacker
    mine(network, 1, 5)
    expect([attacker.attempts, attacker.successes]).toEqual([1, 0])
    expect(network.node(1).confirmedHeight(payment as never)).toBe(7)
    expect(attacker.secret).toEqual([])
  })

  test('spends the same coin, and only the attacker can have signed it', () => {
    const { attacker, network } = prepared()
    expect(attacker.payment?.spends).toEqual(attacker.refund?.spends)
    expect(attacker.payment?.id).not.toBe(attacker.refund?.id)
    const coins = attacker.payment?.spends.map((coin) => attacker.coins.get(coin))
    expect(coins?.every((coin) => coin !== undefined && attacker.isOwn(coin))).toBe(true)
    expect(network.node(1).misbehaving).toEqual([])
  })
})

describe('eclipse', () => {
  const parameters = { attackConfirmations: 2, attackVictim: 3 }
  const linked = (left: number, right: number) =>
    (left !== 3 && right !== 3) || left === 0 || right === 0

  test('shows the victim a payment that no other node has, and finally the public chain', () => {
    const network = attackedBy(Eclipse, { nodes: 4, parameters, linked })
    mine(network, 0)
    mine(network, 1, 5)
    const attacker = network.node(0) as Eclipse
    // The attacker's coin matures in block 6, which is the first block that the victim does not receive.
    expect(heights(network)).toEqual([6, 6, 6, 5])
    const payment = attacker.payment as never
    const refund = attacker.refund as never
    mine(network, 1, 3)
    expect(heights(network)).toEqual([9, 9, 9, 5])
    mine(network, 0)
    // The payment is in the victim's branch, and the refund is in the public branch.
    expect(network.node(3).confirmedHeight(payment)).toBe(6)
    expect(network.node(1).confirmedHeight(payment)).toBe(0)
    expect(network.node(1).confirmedHeight(refund)).toBe(6)
    // The victim's own block confirms it.
    mine(network, 1, 3)
    mine(network, 3)
    expect(attacker.over).toBe(true)
    expect(network.tips()).toHaveLength(1)
    expect(network.node(3).confirmedHeight(payment)).toBe(0)
  })
})

test('block withholding publishes none of its blocks', () => {
  const network = attackedBy(BlockWithholding)
  mine(network, 0, 3)
  expect(heights(network)).toEqual([0, 0, 0])
  mine(network, 1)
  expect(heights(network)).toEqual([1, 1, 1])
  const found = network.outputs.filter(({ node, output }) => node === 0 && output.kind === 'mined')
  expect(found).toHaveLength(3)
})

describe('time warp', () => {
  /** Returns the difficulty of each period of a chain that node 0 mines alone, one block every ten seconds. */
  function bitsOfPeriods(attack: typeof Nakamoto, parameters = {}): number[] {
    const network = attackedBy(attack, { nodes: 2, parameters })
    mine(network, 0, 36 * 6)
    const { activeChain } = network.node(1)
    return [0, 1, 2, 3, 4, 5].map(
      (period) => network.block(activeChain[period * 36 + 1] as string).header.bits,
    )
  }

  /** How much easier the last period is than the first. */
  function easier(bits: readonly number[]): number {
    const target = (compact: number) => (compact & 0xff_ffff) * 256 ** (compact >>> 24)
    return target(bits.at(-1) as number) / target(bits[0] as number)
  }

  test('keeps lowering the difficulty at a constant block rate, unlike honest mining', () => {
    expect(easier(bitsOfPeriods(Nakamoto))).toBeCloseTo(1, 0)
    expect(easier(bitsOfPeriods(TimeWarp))).toBeGreaterThan(20)
  })

  test('is stopped by the rule that ties a period to the one before', () => {
    const bits = bitsOfPeriods(TimeWarp, { timewarpGraceSeconds: 0 })
    expect(easier(bits)).toBeLessThan(2)
  })
})

test('invalid blocks are rejected, whichever rule they violate, and their miner is ignored', () => {
  const offences = new Set<string | undefined>()
  for (let blocks = 1; blocks <= 40; blocks += 1) {
    const network = attackedBy(InvalidBlocks)
    mine(network, 0)
    expect(heights(network)).toEqual([1, 1, 1])
    mine(network, 1, blocks)
    const { tip } = network.node(1)
    offences.add((network.node(0) as InvalidBlocks).offenceAfter(tip))
    network.now += 10_000_000
    network.mine(0)
    network.deliverAll()
    for (const id of [1, 2]) {
      expect(network.node(id).tip.id).toBe(tip.id)
      expect(network.node(id).misbehaving).toEqual([0])
    }
  }
  expect(offences.size).toBe(7)
})

test('a payment that is relayed with an added witness is accepted in its original form', () => {
  const network = attackedBy(MalleatedTransactions, { nodes: 4 })
  mine(network, 1, 8)
  network.ask(1, { kind: 'pay', to: 2, amount: 1_000, fee: 10 })
  network.deliverAll()
  const payment = [...network.node(1).pool.keys()]
  for (const id of [2, 3]) {
    const { pool } = network.node(id)
    expect([...pool.keys()]).toEqual(payment)
    for (const { transaction } of pool.values()) expect(transaction.hasWitness).toBe(false)
  }
  mine(network, 3)
  expect(network.node(2).blockOf(network.node(2).tip.id)?.transactions).toHaveLength(2)
})
