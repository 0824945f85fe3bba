// A restore by the manual's steps, and the ordinary mistakes in one.
import type { Excerpt } from './agent.ts'
import type { Deployment } from './deployment.ts'
import { type Case, reached } from './facts.ts'
import { awaitHealth } from './health.ts'
import { allHosts, type Hosts, retry } from './hosts.ts'

export const restoreWays = [
  'by the documented steps',
  'on every machine',
  'on the first machine of a new cluster',
  'beside the running cluster',
] as const

export type RestoreWay = (typeof restoreWays)[number]

export interface Backup {
  /** In base64. */
  readonly file: string
  /** A read that ended before the backup began. */
  readonly ledger: Excerpt
}

export async function takeBackup(hosts: Hosts, host: number): Promise<Backup> {
  const ledger = await retry(`n${host} answers`, () => hosts.read(host))
  return { ledger, file: await retry(`n${host} writes a backup`, () => hosts.backup(host)) }
}

export async function restore(
  hosts: Hosts,
  { file, ledger }: Backup,
  way: RestoreWay,
  host: number,
): Promise<void> {
  const done: Case = `a backup is restored ${way}`
  if (way === 'beside the running cluster') {
    await hosts.deploy([host], { ...newDirectory(hosts, host), ...mistakenStart }, file)
    if (await isRefused(hosts, host)) await joinAnew(hosts, [host])
    await awaitHealth(hosts)
    return reached(done)
  }
  const others = allHosts.filter((other) => other !== host)
  const generation = hosts.deploymentOf(host).generation + 1
  await hosts.deploy(allHosts, { isRunning: false, generation })
  hosts.checker.restored(generation, ledger)
  const restoreOn = (one: number, change: Partial<Deployment>) =>
    hosts.deploy([one], { ...newDirectory(hosts, one), ...change }, file)
  if (way === 'by the documented steps') await restoreOn(host, { start: 'standing' })
  else {
    const restored = way === 'on every machine' ? allHosts : [host]
    await Promise.all(restored.map((one) => restoreOn(one, mistakenStart)))
    if (await isRefused(hosts, host)) await hosts.deploy([host], { start: 'standing' })
  }
  // An operator sees no reason to empty a directory that was not refused.
  const wasAccepted = way === 'on every machine' && hosts.deploymentOf(host).start !== 'standing'
  if (!wasAccepted) await joinAnew(hosts, others)
  await awaitHealth(hosts)
  reached(done)
}

/** The options of a new cluster's first start, which lack `join`. */
const mistakenStart = { start: 'bootstrap', expectedFailure: 'refusal' } as const

function newDirectory(hosts: Hosts, host: number): Pick<Deployment, 'directory'> {
  return { directory: `data-${hosts.deploymentOf(host).serial}` }
}

async function joinAnew(hosts: Hosts, joining: readonly number[]): Promise<void> {
  await Promise.all(
    joining.map((host) =>
      hosts.deploy([host], { ...newDirectory(hosts, host), start: 'standing' }),
    ),
  )
}

async function isRefused(hosts: Hosts, host: number): Promise<boolean> {
  const { failure } = await retry(`n${host} starts, or is refused`, async () => {
    const status = await hosts.status(host)
    if (status?.failure || status?.replica) return status
    throw new Error('it is still starting')
  })
  if (failure) reached('a restored directory is refused')
  return failure !== undefined
}
