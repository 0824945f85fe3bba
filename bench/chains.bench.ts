/**
 * `quorate incentives` on the example chains and on the rules of real chains, beside published thresholds and losses to a hopping miner, and how the
 * lottery loop and the simulator scale with the length of a chain.
 */

import { mineBatches } from '@quorate/incentives/attacks/lottery'
import { chainNamed } from '@quorate/incentives/job/subject'
import { percentText, secondsText } from '@quorate/primitives/quantity'
import { parameterValues, Random } from '@quorate/protocol-api'
import { inColumns } from '@quorate/reports/output/text-layout'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { Budget } from '@quorate/user-chains/budget'
import { builtInPolicy, policyParameters } from '@quorate/user-chains/built-in-policies'
import { studyPace } from '@quorate/user-chains/pace/study-pace'
import { Rules } from '@quorate/user-chains/rules'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { type IncentivesOptions, incentives } from 'quorate/engines'
import { sized } from './size.ts'

type Search = readonly [chain: string, options: IncentivesOptions, published?: string]

const examples = ['heaviest', 'bitcoin', 'ghost', 'ethereum', 'per-block', 'cw-144', 'asert']
const realRules = [
  'dgw',
  'zcash',
  'lwma',
  'lwma-2018',
  'monero',
  'growing',
  'eda',
  'horizen',
  'mess',
  'testnet',
]

function fileOf(chain: string): string {
  const folder = examples.includes(chain) ? 'examples/chains' : 'tests/chains/rules'
  return new URL(`../${folder}/${chain}.ts`, import.meta.url).pathname
}

const policy = 'selfish-mining'
const searches: readonly Search[] = [
  ['heaviest', { policy }, 'Eyal and Sirer: 33.3%'],
  ['heaviest', { policy, gamma: 0.5 }, 'Eyal and Sirer: 25%'],
  ['ethereum', { policy, gamma: 0.5, parameters: { eip100: 0 } }, 'Niu and Feng: income 5.4%'],
  ['ethereum', { policy, gamma: 0.5 }, 'Niu and Feng: income 27.0%'],
  ...[...examples, ...realRules].map((chain): Search => [chain, {}]),
  ['lwma', { parameters: { window: 576 } }],
  ['testnet', { parameters: { bip94: 1 } }],
]

function processorSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

const rows = [['chain', 'options', 'share', 'income', 'wall', 'processor', 'published']]
for (const [chain, options, published = ''] of searches.slice(0, sized(searches.length, 1))) {
  const before = processorSeconds()
  const { thresholds, wallSeconds } = await incentives(fileOf(chain), options)
  const shares = Object.values(thresholds).map((one) =>
    one === null ? 'none' : percentText(one, { decimals: 2 }),
  )
  const times = [wallSeconds, processorSeconds() - before].map((one) =>
    secondsText(one * 1e6, { decimals: 1 }),
  )
  rows.push([chain, JSON.stringify(options), ...shares, ...times, published])
}
console.log(inColumns(rows))

const hoppingChains = [
  ['cw-144', 'Toomim: about 6%'],
  ['asert', 'Toomim: 0.35% to 0.65%'],
  ['per-block', ''],
  ['heaviest', ''],
] as const
const hoppingRows = [
  ['chain', 'steady miners lose', 'hopper gains', 'swing', 'processor', 'published loss'],
]
for (const [chain, published] of hoppingChains.slice(0, sized(hoppingChains.length, 1))) {
  const protocol = fileOf(chain)
  await loadProtocols([protocol])
  const { nodes, parameters } = planOf({ protocol })
  const before = processorSeconds()
  const { hopping } = studyPace(new Rules(chainNamed(protocol), nodes, parameters), 1).pace
  if (!hopping) throw new Error(`the difficulty of ${chain} runs away`)
  const { steadyLoss, hopperGain, swing } = hopping
  hoppingRows.push([
    chain,
    ...[steadyLoss, hopperGain].map(
      ({ value, margin }) =>
        `${percentText(value, { decimals: 2 })} ± ${percentText(margin, { decimals: 2 })}`,
    ),
    (swing.max / swing.min).toFixed(2),
    secondsText((processorSeconds() - before) * 1e6, { decimals: 1 }),
    published,
  ])
}
console.log(inColumns(hoppingRows))

/** The processor time of a run, and the memory that it holds when it reaches its last block. */
function costOf(run: (atEnd: () => void) => void) {
  const heapBytes = () => {
    globalThis.gc?.()
    return process.memoryUsage().heapUsed
  }
  const [emptyBytes, before] = [heapBytes(), processorSeconds()]
  let cost = { seconds: 0, bytes: 0 }
  run(() => {
    cost = { seconds: processorSeconds() - before, bytes: heapBytes() - emptyBytes }
  })
  return cost
}

const protocol = fileOf('ethereum')
await loadProtocols([protocol])

function inLoop(blocks: number, atEnd: () => void): void {
  const chain = chainNamed(protocol)
  const reward: typeof chain.reward = (block, context) => {
    if (block.height === 1) atEnd()
    return chain.reward?.(block, context) ?? []
  }
  const rules = new Rules({ ...chain, reward }, 2, planOf({ protocol }).parameters)
  const settings = {
    hashShare: 0.3,
    gamma: 0.5,
    warmUpBlocks: 0,
    startUpBlocks: 0,
    blocks,
    batches: 1,
  }
  mineBatches(
    rules,
    builtInPolicy(rules, parameterValues(policyParameters)),
    settings,
    new Random(1),
    new Budget(),
  )
}

function inSimulator(until: number, atEnd: () => void): void {
  const plan = planOf({
    protocol,
    until,
    network: 'lan',
    byzantine: ['0=cheating'],
    properties: ['chain growth'],
  })
  const experiment = new Experiment(plan).complete()
  atEnd()
  if (experiment.report(0).verdict !== 'held') throw new Error('the chain stopped growing')
}

for (const [name, run, blocks] of [
  ['the loop', inLoop, sized(100_000, 1_000)],
  ['the simulator', inSimulator, sized(3_000, 20)],
] as const) {
  run(blocks, () => {})
  const [short, long] = [blocks, 10 * blocks].map((count) => costOf((atEnd) => run(count, atEnd)))
  const ratio = (cost: 'seconds' | 'bytes') =>
    ((long?.[cost] ?? 0) / (short?.[cost] ?? 0)).toFixed(1)
  console.log(
    `${name}, ${10 * blocks} blocks against ${blocks}: ${ratio('seconds')} times the time, ${ratio('bytes')} times the memory`,
  )
}
