/**
 * The model checker: unique states per second in worlds that are explored completely, and the memory per
 * state in tables and heap together. Every state count is checked: for the reference models against the
 * published one, and for the rest against earlier measurements. Each world runs in its own process, so that
 * code optimized for one does not affect the next.
 */
import { spawnSync } from 'node:child_process'
import { Exploration, type ExploreOptions, worldOptions } from '@quorate/model-checker'
import { referenceModels } from '@quorate/model-checker/models/reference-models'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { isTiny, sized } from './size.ts'

interface BenchmarkWorld {
  readonly name: string
  readonly options: ExploreOptions
  readonly uniqueStates: number
}

const repetitions = sized(3, 1)
/** In a smaller world, most of the memory is empty tables, so it is not shown. */
const manyStates = 100_000
const [paxos, raft] = ['paxos', 'raft'].map((name) => protocolNamed(name) as Protocol) as [
  Protocol,
  Protocol,
]
const whole = (value: number): string => Math.round(value).toLocaleString('en-US')

function modelWorld(name: string, parameters: { readonly [name: string]: number }): BenchmarkWorld {
  const model = referenceModels.find((one) => one.name === name)
  const uniqueStates = model?.expectedStates(parameters)
  if (!model || uniqueStates === undefined) throw new Error(`nobody has counted ${name}`)
  const [[what, value] = []] = Object.entries(parameters)
  return { name: `${name}, ${value} ${what}`, options: model.options(parameters), uniqueStates }
}

function ownWorld(name: string, uniqueStates: number): BenchmarkWorld {
  const world = paxos.worlds?.find((one) => one.name === name)
  if (!world) throw new Error(`Paxos has no world '${name}'`)
  const options = worldOptions(paxos, world)
  return { name: `paxos: ${name}`, options, uniqueStates }
}

const raftElections = {
  protocol: raft,
  nodes: 3,
  bounds: { timeouts: { election: 2 } },
} satisfies ExploreOptions

const worlds: readonly BenchmarkWorld[] = [
  modelWorld('paxos-register', { clients: 2 }),
  modelWorld('paxos-register', { clients: 3 }),
  modelWorld('two-phase-commit', { managers: 5 }),
  ownWorld('two proposers', 1_810_882),
  { name: 'raft: two elections', options: raftElections, uniqueStates: 287_995 },
]

function occupiedBytes(): number {
  globalThis.gc?.()
  const { arrayBuffers, heapUsed } = process.memoryUsage()
  return arrayBuffers + heapUsed
}

function explored({ options, name, uniqueStates }: BenchmarkWorld): Exploration<AnyNode> {
  const exploration = new Exploration(options)
  exploration.advance(Number.POSITIVE_INFINITY)
  const result = exploration.result()
  if (result.verdict !== 'held') throw new Error(`${name}: ${result.verdict}`)
  if (result.uniqueStates !== uniqueStates) {
    throw new Error(`${name}: ${result.uniqueStates} states, not ${uniqueStates}`)
  }
  return exploration
}

/** The fastest of a few explorations, in seconds of processor time and of wall time. */
function fastest(world: BenchmarkWorld): { readonly processor: number; readonly wall: number } {
  let processor = Number.POSITIVE_INFINITY
  let wall = Number.POSITIVE_INFINITY
  for (let i = 0; i < repetitions; i += 1) {
    const begun = performance.now()
    const before = process.cpuUsage()
    explored(world)
    const { user, system } = process.cpuUsage(before)
    processor = Math.min(processor, (user + system) / 1e6)
    wall = Math.min(wall, (performance.now() - begun) / 1000)
  }
  return { processor, wall }
}

function measure(world: BenchmarkWorld): void {
  const before = occupiedBytes()
  const exploration = explored(world)
  const bytes = occupiedBytes() - before
  const { processor, wall } = fastest(world)
  const { uniqueStates, generatedStates, runs } = exploration.result()
  const rate = whole(uniqueStates / processor).padStart(9)
  const wallRate = whole(uniqueStates / wall).padStart(9)
  const size = uniqueStates < manyStates ? '' : `, ${whole(bytes / uniqueStates)} bytes each`
  process.stdout.write(
    `${world.name.padEnd(28)} ${whole(uniqueStates).padStart(9)} states: ${rate} per CPU second, ${wallRate} per second${size}; ${whole(generatedStates)} generated, ${whole(runs)} steps really taken\n`,
  )
}

const chosen = process.argv[2]
if (chosen === undefined) {
  for (const [index, { uniqueStates }] of worlds.entries()) {
    if (isTiny && uniqueStates >= manyStates) continue
    const again = [...process.execArgv, import.meta.filename, String(index)]
    const { status } = spawnSync(process.execPath, again, { stdio: 'inherit' })
    if (status !== 0) process.exitCode = 1
  }
} else measure(worlds[Number(chosen)] as BenchmarkWorld)
