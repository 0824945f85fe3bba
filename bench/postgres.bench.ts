/**
 * The processor time that the ready role `postgres` adds to a run. The first run of each seed of the example's shop, with
 * its fix, is recorded, and the database's steps are then repeated without the other hosts. The time is that of the
 * server's processes and of the adapter, with all restarts. The second row has runs that are ten times as long,
 * and a tenth of the seeds. `--seeds` sets the number of seeds.
 */

import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { secondsText } from '@quorate/primitives/quantity'
import { systemProgramOf } from '../packages/system-tester/src/adapters/lockstep-program.ts'
import {
  type LockstepProgram,
  runInVirtualTime,
  type StepInput,
  type SystemTestPlan,
} from '../packages/system-tester/src/index.ts'
import { emptyDirectory } from '../packages/system-tester/src/job/node-directory.ts'
import { plansOf } from '../packages/system-tester/src/job/test-plans.ts'
import { loadSystem } from '../packages/system-tester/src/system-files/system-file.ts'
import { sized } from './size.ts'

/** One process of the database, from its start to its crash. */
interface Life {
  readonly seed: number
  readonly inputs: StepInput[]
}

const { values } = parseArgs({ options: { seeds: { type: 'string' } } })
const allSeeds = Number(values.seeds ?? sized(30, 1))
const root = join(import.meta.dirname, '..')
const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'))
const hosts = mkdtempSync(join(folder, 'hosts-'))
const database = { name: 'n2', reportsFiles: false }

/** The time of this process and of the children that have ended, which Linux counts in hundredths of a second. */
async function processorMicros(): Promise<number> {
  // The processes that were just killed must have ended.
  await sleep(200)
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').slice(11, 15)
  return 10_000 * ticks.reduce((sum, text) => sum + Number(text), 0)
}

async function record(program: LockstepProgram, plan: SystemTestPlan): Promise<Life[]> {
  const lives: Life[] = []
  const start: LockstepProgram['start'] = (seed, host) => {
    const node = program.start(seed, host)
    if (host?.name !== database.name) return node
    const inputs: StepInput[] = []
    lives.push({ seed, inputs })
    const step = (input: StepInput) => {
      inputs.push(input)
      return node.step(input)
    }
    return { step, kill: () => node.kill() }
  }
  emptyDirectory(hosts)
  await runInVirtualTime(plan, { ...program, start })
  return lives
}

async function repeat(program: LockstepProgram, lives: readonly Life[]): Promise<void> {
  emptyDirectory(hosts)
  for (const { seed, inputs } of lives) {
    const node = program.start(seed, database)
    for (const input of inputs) await node.step(input)
    node.kill()
  }
}

cpSync(join(root, 'examples/systems/shop'), folder, { recursive: true })
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
const server = readFileSync(join(folder, 'server.ts'), 'utf8')
writeFileSync(join(folder, 'server.ts'), server.replace("FROM seats'", "FROM seats FOR UPDATE'"))
const file = join(folder, 'shop.system.ts')
const system = await loadSystem(file)
const adapter = await systemProgramOf(system, hosts, new AbortController().signal)
if ('unsupported' in adapter) throw new Error(adapter.unsupported)
try {
  for (const [label, options, seeds] of [
    ['the default search', {}, allSeeds],
    ['runs of 200 s', { for: '200s' }, Math.ceil(allSeeds / 10)],
  ] as const) {
    const planOf = await plansOf({ system: file, ...options }, system)
    const runs: Life[][] = []
    for (let index = 0; index < seeds; index += 1)
      runs.push(await record(adapter.program, planOf(index, true)))
    const startMicros = await processorMicros()
    for (const lives of runs) await repeat(adapter.program, lives)
    const micros = ((await processorMicros()) - startMicros) / seeds
    const steps = runs.flat().reduce((sum, { inputs }) => sum + inputs.length, 0) / seeds
    const starts = (runs.flat().length / seeds).toFixed(1)
    const time = secondsText(micros, { decimals: 2 })
    console.log(`${label}: ${time} per run, with ${starts} starts and ${Math.round(steps)} steps`)
  }
} finally {
  adapter.close()
  rmSync(folder, { recursive: true })
}
