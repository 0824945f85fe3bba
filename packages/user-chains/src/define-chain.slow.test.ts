import { toHex } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import type { Block } from './block.ts'
import type { ChainDeclaration } from './declaration.ts'
import { defineChain } from './define-chain.ts'
import { type ChainMessage, digestOf, idOfHeader, SealedBlock, sealedOf } from './messages.ts'
import type { RulesNode } from './rules-node.ts'

type Declared = Omit<ChainDeclaration, 'name'>

function experimentOf(rules: Declared, settings: Omit<Scenario, 'protocol'> = {}): Experiment {
  const { name } = defineChain({ name: 'chain-under-test', ...rules })
  return new Experiment(planOf({ protocol: name, network: 'lan', ...settings })).complete()
}

const nodesOf = ({ world: simulator }: Experiment) =>
  [...simulator.correct().values()] as unknown as RulesNode[]
const violationOf = (rules: Declared, settings?: Omit<Scenario, 'protocol'>) =>
  experimentOf(rules, settings)
    .report(0)
    .properties.find(({ witness }) => witness)?.witness

const roundRobin: Declared = {
  intervalMs: 1_000,
  signAtMs: ({ height, timeMs }, { maker, nodes }) =>
    (height + 1) % nodes === maker ? timeMs + 1_000 : undefined,
  valid: ({ height, maker }, { nodes }) => height % nodes === maker,
}

const citesStaleBlocks: Declared = {
  uncles: (parent, { children }) =>
    children(parent.parent).filter((one) => one.height > 0 && one !== parent),
}

describe('a declaration', () => {
  test.each<[object, string]>([
    [{ valdi: () => true }, "unknown key 'valdi': rename or remove it (Did you mean valid?)"],
    [{ interval: 10 }, 'Did you mean intervalMs?'],
    [{ final: 6 }, 'final must be a function'],
    [{ intervalMs: 0 }, 'intervalMs must be'],
    [{ parameters: { window: 100 } }, 'parameters.window must be'],
    [
      { parameters: { intervalMs: { what: '', unit: 'ms', initial: 1, minimum: 1, maximum: 1 } } },
      'rename yours',
    ],
    [{ policies: { mine: { acts: () => 'wait' } } }, 'Did you mean act?'],
    [{ policies: { silent: {} } }, "the policy 'silent' needs another name"],
    [{ ...roundRobin, policies: { mine: {} } }, 'makes this a signed chain'],
  ])('%o is refused', (members, message) => {
    expect(() => defineChain({ name: 'refused', ...members })).toThrow(message)
  })

  test('needs only a name, and its chain has all standard properties', () => {
    const { verdict, properties } = experimentOf({}).report(0)
    expect(verdict).toBe('held')
    expect(properties.filter(({ examined }) => examined?.count)).toHaveLength(7)
  })

  test('gives the rules its parameters', () => {
    const depth = { what: 'depth', unit: 'blocks', initial: 2, minimum: 1, maximum: 50 }
    const { name } = defineChain({
      name: 'chain-under-test',
      parameters: { depth },
      final: (head, { parameters }) => head.ancestor(parameters.depth),
    })
    const plan = planOf({ protocol: name, parameters: { depth: 20 }, until: 50 })
    expect(new Experiment(plan).complete().report(0).chain?.finalised?.height).toBe(30)
  })

  test('takes members of defineProtocol, which checks them', () => {
    const resilience = { bound: 'n > 3f', maximumFaulty: (n: number) => Math.floor((n - 1) / 3) }
    const members = { title: 'Mine', defaultNodes: 7, resilience }
    const chain = defineChain({ name: 'chain-under-test', ...roundRobin, ...members })
    expect([chain.title, chain.defaultNodes, chain.resilience.maximumFaulty(6)]).toEqual([
      'Mine',
      7,
      1,
    ])
    expect(() => defineChain({ name: 'refused', resilience: 3 as never })).toThrow(
      'resilience must be an object',
    )
  })

  test('whose rule final forgets to return is not taken to have no finality', () => {
    const final = (head: Block) => void head.ancestor(5)
    expect(violationOf({ final }, { awaits: 'final' })?.message).toContain('no answer')
  })

  test('lets chaos cause longer outages if blocks become final later', () => {
    const outageOf = (steps: number) =>
      defineChain({
        name: 'chain-under-test',
        final: (head) => head.ancestor(steps),
      }).longestOutageMicros?.({ intervalMs: 1_000 })
    expect(outageOf(30)).toBeGreaterThan(10 * (outageOf(5) as number))
  })

  test('without finality has no clients that wait for it', () => {
    expect(defineChain({ name: 'chain-under-test', final: () => undefined }).finality).toBe('none')
    expect(defineChain({ name: 'chain-under-test', ...roundRobin }).finality).toBe('none')
    expect(() => experimentOf(roundRobin, { awaits: 'final' })).toThrow(
      'no block of chain-under-test is ever final',
    )
  })
})

describe('a wrong rule is reported by name', () => {
  const fail = (block: Block) => {
    if (block.height > 3) throw new Error('oops')
  }
  test.each<[Declared, RegExp]>([
    [{ valid: (block) => fail(block) ?? true }, /the rule valid failed at height 4: oops/],
    [{ reward: (block) => fail(block) ?? [] }, /the rule reward failed at height 4: oops/],
    [
      { valid: (() => {}) as never },
      /valid failed .* returned undefined, but must return true or false/,
    ],
    [
      { difficulty: ({ timeMs }) => (timeMs > 0 ? Number.NaN : 1) },
      /difficulty failed at height 2: it returned NaN/,
    ],
    [
      { valid: (block, { parameters }) => block.timeMs > Number(parameters.intervalms) },
      /no parameter 'intervalms'.*intervalMs/,
    ],
    [{ head: (() => true) as never }, /the rule head failed .* must return a block/],
    [{ uncles: (() => [1]) as never }, /the rule uncles failed .* an array of blocks/],
    [{ reward: (() => 1) as never }, /the rule reward failed .* \[\[block.maker, 1\]\]/],
    [
      { valid: (block, { nowMs }) => block.timeMs < nowMs },
      /the rule valid rejects an honest node's own block/,
    ],
    [{ head: (current) => current }, /the rule head rejects an honest node's own block/],
    [{ ...roundRobin, valid: () => false }, /the rule valid rejects an honest node's own block/],
    [{ signAtMs: () => 0 }, /the rule signAtMs failed .* a time after the parent's 0/],
  ])('%#: %o', (rules, message) => {
    expect(violationOf(rules)?.message).toMatch(message)
  })
})

describe('the shared node', () => {
  test('puts the transactions of undone blocks on the winning chain', () => {
    const experiment = experimentOf(
      { final: () => undefined },
      { faults: ['partition:0|1,2,3@100s+300s'], for: '1500s' },
    )
    const { verdict, chain } = experiment.report(0)
    expect(verdict).toBe('held')
    expect(chain?.maxReorgDepth).toBeGreaterThan(3)
    const [{ blocks, head }] = nodesOf(experiment) as [RulesNode]
    const onChain = head
      .latest(head.height)
      .flatMap((block) => sealedOf(block).transactions.map(toHex))
    const everMined = [...blocks.values()].flatMap(({ transactions }) => transactions.map(toHex))
    expect(everMined.length).toBeGreaterThan(onChain.length)
    expect(onChain.toSorted()).toEqual([...new Set(everMined)].sort())
  })

  test('catches up on hundreds of blocks and their uncles after a crash', () => {
    const settings = {
      faults: ['delay:2s@0s', 'crash:3@50s+4000s'],
      for: '5000s',
      workload: 'none',
    } as const
    const experiment = experimentOf({ ...citesStaleBlocks, final: () => undefined }, settings)
    const { head } = nodesOf(experiment)[3] as RulesNode
    expect(experiment.report(0).verdict).toBe('held')
    expect(head.height).toBeGreaterThan(250)
    expect(head.latest(250).flatMap(({ uncles }) => uncles).length).toBeGreaterThan(10)
  })

  test('relays blocks and transactions over a sparse network', () => {
    const report = experimentOf({}, { nodes: 60, network: 'bitcoin', until: 30 }).report(0)
    expect(report.verdict).toBe('held')
    expect(report.chain?.propagationSeconds.p100).toBeLessThan(3)
  })

  test('stamps an honest block after a parent from the future', () => {
    const valid: Declared['valid'] = ({ timeMs, parent }, { nowMs }) =>
      timeMs > parent.timeMs && timeMs <= nowMs + 60_000
    const parameters = { attackWithholds: 0, attackTimestamps: 2 }
    const experiment = experimentOf({ valid }, { byzantine: ['0=cheating'], parameters })
    expect(experiment.report(0).verdict).toBe('held')
    const { head } = nodesOf(experiment)[0] as RulesNode
    expect(head.latest(100).some(({ timeMs, parent }) => timeMs === parent.timeMs + 1)).toBe(true)
  })

  test('waits for the next second if a rule compares seconds', () => {
    const valid: Declared['valid'] = ({ timeMs, parent }) =>
      Math.floor(timeMs / 1_000) > Math.floor(parent.timeMs / 1_000)
    const experiment = experimentOf({ valid, intervalMs: 2_000 })
    expect(experiment.report(0).verdict).toBe('held')
    const { head } = nodesOf(experiment)[0] as RulesNode
    expect(head.latest(100).filter(({ timeMs }) => timeMs % 1_000 === 0).length).toBeGreaterThan(10)
  })

  describe.each<[string, Declared]>([
    ['mined', {}],
    ['signed', roundRobin],
  ])('of a %s chain', (_, rules) => {
    /** Whether node 1 stores a block that it has missed, after a peer has changed it. */
    function stores(change: (block: SealedBlock) => Partial<SealedBlock>): boolean {
      const experiment = experimentOf(rules, { faults: ['isolate:3@0s'], for: '100s' })
      const [source, , , target] = nodesOf(experiment) as [RulesNode, unknown, unknown, RulesNode]
      const first = sealedOf(source.head.ancestor(source.head.height - 1))
      const block = SealedBlock({ ...first, ...change(first) })
      const known = target.blocks.size
      target.receive(0, { kind: 'publish', blocks: [block] } satisfies ChainMessage)
      return target.blocks.size > known
    }

    /** A block whose id fits its content, but which has no work or signature of its own. */
    const resealed = (block: SealedBlock) => {
      const changed = SealedBlock({ ...block, timeMs: block.timeMs + 1 })
      if (rules.signAtMs) return { ...changed, id: toHex(digestOf(changed)) }
      const seal = block.seal.slice()
      seal.set(digestOf(changed))
      return { ...changed, seal, id: idOfHeader(seal) }
    }

    test('stores a true block, and no forged one', () => {
      expect(stores(() => ({}))).toBe(true)
      expect(stores(resealed)).toBe(false)
      expect(stores(() => ({ transactions: [Uint8Array.of(1)] }))).toBe(false)
      expect(stores(() => ({ id: 'f'.repeat(64) }))).toBe(false)
      expect(stores(() => ({ height: 2 }))).toBe(false)
      expect(stores(() => ({ maker: 99 }))).toBe(false)
      expect(stores(() => ({ seal: new Uint8Array() }))).toBe(false)
    })

    test.each(['lying:30%', 'corrupting:30%'])('survives a peer that is %s', (strategy) => {
      expect(experimentOf(rules, { byzantine: [`0=${strategy}`] }).report(0).verdict).toBe('held')
    })
  })
})
