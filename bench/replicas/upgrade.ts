import { setTimeout as sleep } from 'node:timers/promises'
import { maxOf } from '@quorate/protocol-api'
import { median, print, row } from '../service/table.ts'
import { sized } from '../size.ts'
import type { MachineName } from './machines.ts'
import { type ReplicaGroup, replicas } from './replica-group.ts'
import type { PacedCalls } from './requests.ts'

interface Migration {
  readonly name: string
  readonly machine: MachineName
}

const addsField: Migration = { name: 'adds a field', machine: 'new-field' }
const rewritesRecords: Migration = { name: 'rewrites every record', machine: 'new-records' }
export const migrations = sized([addsField, rewritesRecords], [rewritesRecords])

/** Together they make a state of 10 MB. */
const jobs = sized(270_000, 10)
const payloadBytes = 20
const readsPerSecond = 5
const commandsPerSecond = 10
const durationMs = sized(15_000, 100)
const settleMs = sized(3_000, 0)
/** The replica that keeps the old release, and runs the commands. */
const last = replicas.length - 1

export function printUpgradeHeading(): void {
  print(
    `\nAn upgrade with ${jobs} jobs of ${payloadBytes} bytes. Each replica reads one job ${readsPerSecond} times per second,`,
  )
  print(
    `and the last one tries to run ${commandsPerSecond} commands per second. The median is that of the slowest replica.\n`,
  )
  row(
    'migration',
    'upgraded',
    'commands/s',
    'divided by the rate before',
    'slowest command, ms',
    'median read, ms',
    'slowest read, ms',
    'errors',
    'elections',
  )
}

/** Shows what it costs while a majority has the new release, and the cluster still runs the old version. */
export async function measureUpgrade(group: ReplicaGroup, migration: Migration): Promise<void> {
  await group.fill(await group.leader(), jobs, payloadBytes)
  const rateBefore = await measureStage(group, migration, 0)
  for (const replica of replicas.slice(0, last)) {
    await group.kill(replica)
    group.startReplica(replica, `--machine=${migration.machine}`)
    await group.ask(replica, { kind: 'ready' })
  }
  await measureStage(group, migration, last, rateBefore)
}

/** @returns the commands per second */
async function measureStage(
  group: ReplicaGroup,
  { name }: Migration,
  upgraded: number,
  rateBefore?: number,
): Promise<number> {
  await group.askAll({ kind: 'ready' })
  await sleep(settleMs)
  const term = await group.highestTerm()
  const request = { kind: 'paced', durationMs, readsPerSecond, payloadBytes } as const
  const answers = await Promise.all(
    replicas.map((replica) =>
      group.ask(replica, {
        ...request,
        commandsPerSecond: replica === last ? commandsPerSecond : 0,
      }),
    ),
  )
  const commands = answers[last]?.commands as PacedCalls
  const reads = answers.map((answer) => answer.reads)
  const rate = (1000 * commands.latenciesMs.length) / commands.elapsedMs
  row(
    name,
    `${upgraded} of ${replicas.length}`,
    rate.toFixed(1),
    (rate / (rateBefore ?? rate)).toFixed(2),
    slowestMs([commands]),
    maxOf(reads.map(({ latenciesMs }) => median(latenciesMs))).toFixed(1),
    slowestMs(reads),
    reads.reduce((sum, { errors }) => sum + errors, commands.errors),
    (await group.highestTerm()) - term,
  )
  return rate
}

const slowestMs = (calls: readonly PacedCalls[]) =>
  Math.round(
    maxOf(
      calls.flatMap(({ latenciesMs }) => latenciesMs),
      0,
    ),
  )
