/**
 * `quorate transactions --json` on simulated histories in JSON Lines, beside `JSON.parse` of the same lines.
 * The command runs in a process of its own. Its time includes reading the file, the explanations and the
 * garbage collector's threads, but not the start-up, which is measured on a tiny history and subtracted.
 * The time of `JSON.parse` includes neither reading nor splitting. All times are processor times, and the
 * fastest of three runs counts.
 */

import { spawnSync } from 'node:child_process'
import { appendFileSync, createReadStream, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TransactionReport } from '@quorate/histories/isolation'
import { formatInteger, secondsText } from '@quorate/primitives/quantity'
import { maxOf, minOf } from '@quorate/protocol-api'
import {
  type Behaviour,
  simulatedHistory,
} from '../packages/histories/src/isolation/testing/simulated-database.ts'
import { sized } from './size.ts'

const maxRatio = 2.5
const maxMegabytes = 600
const runs = sized(3, 1)
const behaviours: readonly (Behaviour & keyof TransactionReport['levels'])[] = [
  'strict-serializable',
  'snapshot-isolation',
  'read-committed',
]

const command = join(import.meta.dirname, '../packages/cli/src/main.ts')
const printUsage = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`
const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'))

function historyFile(behaviour: Behaviour, transactions: number): string {
  const path = join(folder, `${behaviour}-${transactions}.jsonl`)
  let text = ''
  for (const event of simulatedHistory({
    behaviour,
    model: 'list-append',
    transactions,
    seed: 1,
  })) {
    text += `${JSON.stringify({ ...event, time: (event.index ?? 0) * 104_729 })}\n`
    if (text.length < 2 ** 20) continue
    appendFileSync(path, text)
    text = ''
  }
  appendFileSync(path, text)
  return path
}

async function parseSeconds(path: string): Promise<number> {
  let micros = 0
  let rest = ''
  for await (const piece of createReadStream(path, { encoding: 'utf8', highWaterMark: 2 ** 20 })) {
    const lines = (rest + piece).split('\n')
    rest = lines.pop() ?? ''
    const before = process.cpuUsage()
    for (const line of lines) JSON.parse(line)
    const { user, system } = process.cpuUsage(before)
    micros += user + system
  }
  return micros / 1e6
}

/** In a large history, the command proves only the level that it is asked for. */
function check(
  path: string,
  level: Behaviour,
): { seconds: number; megabytes: number; report: TransactionReport } {
  const words = [
    '--import',
    printUsage,
    command,
    'transactions',
    path,
    '--consistency-models',
    level,
    '--json',
  ]
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  const usage: NodeJS.ResourceUsage = JSON.parse(stderr)
  return {
    seconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    megabytes: (usage.maxRSS * 1024) / 1e6,
    report: JSON.parse(stdout),
  }
}

async function measure(
  behaviour: (typeof behaviours)[number],
  transactions: number,
  startSeconds: number,
) {
  const path = historyFile(behaviour, transactions)
  const samples: (ReturnType<typeof check> & { parse: number })[] = []
  for (let run = 0; run < runs; run++)
    samples.push({ parse: await parseSeconds(path), ...check(path, behaviour) })
  const { levels, anomalies } = (samples[0] as (typeof samples)[number]).report
  if (
    levels[behaviour] !== 'held' ||
    (behaviour === 'strict-serializable') !== (anomalies.length === 0)
  ) {
    throw new Error(`${behaviour}: the verdict is wrong`)
  }
  const seconds = minOf(samples.map((sample) => sample.seconds)) - startSeconds
  const parse = minOf(samples.map((sample) => sample.parse))
  const megabytes = maxOf(samples.map((sample) => sample.megabytes))
  const found = anomalies.reduce((sum, { count }) => sum + count, 0)
  process.stdout.write(
    `${behaviour.padEnd(20)} ${formatInteger(transactions).padStart(9)} transactions, ${Math.round(statSync(path).size / 1e6)} MB, ${formatInteger(found)} anomalies: ${secondsText(seconds * 1e6, { decimals: 2 })}, JSON.parse ${secondsText(parse * 1e6, { decimals: 2 })}, ratio ${(seconds / parse).toFixed(2)}, memory ${Math.round(megabytes)} MB\n`,
  )
  rmSync(path)
  return { seconds, isOnTarget: seconds / parse <= maxRatio && megabytes < maxMegabytes }
}

try {
  const tiny = historyFile('strict-serializable', 10)
  const startSeconds = minOf(
    Array.from({ length: runs }, () => check(tiny, 'strict-serializable').seconds),
  )
  process.stdout.write(
    `start-up from the sources: ${secondsText(startSeconds * 1e6, { decimals: 2 })}\n`,
  )
  for (const behaviour of sized(behaviours, behaviours.slice(1, 2))) {
    const small = await measure(behaviour, sized(100_000, 500), startSeconds)
    const large = await measure(behaviour, sized(1_000_000, 5_000), startSeconds)
    process.stdout.write(
      `  ten times the size takes ${(large.seconds / small.seconds).toFixed(1)} times as long; the target (ratio at most ${maxRatio}, under ${maxMegabytes} MB) is ${large.isOnTarget ? 'met' : 'missed'}\n`,
    )
  }
} finally {
  rmSync(folder, { recursive: true, force: true })
}
