// How the operator deploys releases: a new version, and releases with a flaw.
import { setTimeout as sleep } from 'node:timers/promises'
import { type Case, reached } from './facts.ts'
import { awaitHealth, isAgreed, isDisputed } from './health.ts'
import { allHosts, type Hosts, holdsWithin, retry } from './hosts.ts'
import type { Flaw } from './ledger.ts'

/** How long a diverging release stays if nothing stops it. That is long enough to violate the properties. */
const canaryMs = 10_000
/** The canary has started and agreed by then, so it diverges while it answers. */
const paymentsBeforeFlaw = 8
const disputeMs = 2_000
const changedCommandMs = 5_000
const rollbackAfterMs = 1_000

const inTurnFrom = (first: number) => allHosts.map((step) => (first + step) % allHosts.length)

async function countPayments(hosts: Hosts, host: number): Promise<number> {
  return (await retry(`n${host} answers`, () => hosts.read(host))).payments.length
}

async function rollOut(hosts: Hosts, order: readonly number[], version: 1 | 2): Promise<void> {
  for (const host of order) {
    await hosts.deploy([host], { release: { version }, start: 'standing' })
    await awaitHealth(hosts)
  }
}

export async function upgrade(hosts: Hosts, first: number): Promise<void> {
  await rollOut(hosts, inTurnFrom(first), 2)
  await retry('the machine has switched', async () => {
    const version = (await hosts.status(first))?.replica?.machine?.version
    if (version !== 2) throw new Error(`n${first} is at version ${version}`)
  })
  reached('the machine switches to version 2')
}

/** Gives version 2 to one or two replicas, so that the machine cannot switch, and takes it back. */
export async function rollBack(hosts: Hosts, first: number, count: number): Promise<void> {
  const upgraded = inTurnFrom(first).slice(0, count)
  await rollOut(hosts, upgraded, 2)
  await sleep(rollbackAfterMs)
  await rollOut(hosts, upgraded, 1)
  reached('version 2 is rolled back')
}

const stoppedWith: { readonly [Kind in Flaw['kind']]: Case } = {
  'other result': 'a replica with another result is stopped',
  'class instance': 'a replica with a class instance is stopped',
  'other initial state': 'a replica with another initial state is stopped',
}

/** A release with a flaw, for one replica. */
export interface Canary {
  readonly flaw: Flaw['kind']
  /** Whether the flaw also concerns the payments that the replica replays. */
  readonly changesReplay: boolean
  /** Whether the next release is right only for new payments, so that the replica needs `keepThisState()`. */
  readonly isFixedPartly: boolean
  /** Whether another replica is down at first, so that no majority agrees. */
  readonly isPeerDown: boolean
}

/** Deploys a canary, and goes back to the right release once the replica has stopped. */
export async function deployCanary(hosts: Hosts, host: number, canary: Canary): Promise<void> {
  const { release } = hosts.deploymentOf(host)
  const from = canary.changesReplay ? 0 : (await countPayments(hosts, host)) + paymentsBeforeFlaw
  const flaw = { kind: canary.flaw, from }
  const [, witness, peer] = inTurnFrom(host) as [number, number, number]
  await hosts.checker.duringCanary(async () => {
    if (canary.isPeerDown) await hosts.deploy([peer], { isRunning: false })
    await hosts.deploy([host], { release: { ...release, flaw }, expectedFailure: 'divergence' })
    if (canary.isPeerDown) {
      if (await holdsWithin(canaryMs, async () => isDisputed(await hosts.status(witness))))
        reached('two replicas that differ find no majority')
      await sleep(disputeMs)
      await hosts.deploy([peer], {})
    }
    const hasStopped = async () => (await hosts.status(host))?.failure !== undefined
    if (await holdsWithin(canaryMs, hasStopped)) reached(stoppedWith[flaw.kind])
    if (canary.isFixedPartly) {
      await hosts.deploy([host], { isRunning: false })
      const to = await countPayments(hosts, witness)
      await hosts.deploy([host], {
        release: { ...release, flaw: { ...flaw, to } },
        expectedFailure: 'divergence',
      })
      await awaitHealth(hosts)
    }
    await hosts.deploy([host], { release })
    await awaitHealth(hosts)
  })
}

/**
 * Restarts all replicas with a command that was changed in place, and goes back. The change concerns only payments
 * that have been acknowledged, so both releases have the same right state.
 */
export async function changeCommand(hosts: Hosts, host: number): Promise<void> {
  const { release } = hosts.deploymentOf(host)
  const flaw = { kind: 'other result', from: 0, to: await countPayments(hosts, host) } as const
  // The manual promises nothing for the calls since the last comparison if the replicas have crashed. A replica that has
  // crashed, and is closed before its next comparison, saves no hash of those calls either.
  while (!(await hosts.deploy(allHosts, { isRunning: false })).some(isAgreed)) {
    await hosts.deploy(allHosts, {})
    await awaitHealth(hosts)
  }
  await hosts.deploy(allHosts, { release: { ...release, flaw }, expectedFailure: 'divergence' })
  await holdsWithin(changedCommandMs, async () => {
    const status = await hosts.status(host)
    const isRefused = status?.failure !== undefined || isDisputed(status)
    if (isRefused) reached('a command that was changed in place is refused')
    return isRefused || isAgreed(status)
  })
  await Promise.allSettled(allHosts.map((one) => hosts.read(one)))
  await hosts.deploy(allHosts, { release })
  await awaitHealth(hosts)
}
