import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { Case } from './cases.ts'
import { Deployment, everyReplica, type Site } from './deployment.ts'
import type { Ledger } from './ledger.ts'
import { commandNames, editedCommands, isHarmless } from './releases.ts'
import type { ReplicaProcess } from './replica-process.ts'

export interface Verdict {
  /** Undefined if the case ended before that was known. */
  readonly outcome: 'accepted' | 'refused' | undefined
  readonly changes: Ledger['changes']
  readonly failure?: { readonly summary: string; readonly log: string; readonly folder: string }
}

const anyComplaint = () => true

/** Runs one case. A failure keeps its folder, with the releases, the data directories and the log. */
export async function judge(
  plan: Case,
  options: Pick<Site, 'library' | 'timeoutMs'>,
): Promise<Verdict> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-changed-code-'))
  const members = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const cluster = new Deployment(plan, { ...options, folder, members })
  let outcome: Verdict['outcome']
  let problem: string | undefined
  try {
    await runOldRelease(cluster, plan)
    outcome = (await deploy(cluster, plan)) ? 'accepted' : 'refused'
    cluster.log(`the edit was ${outcome}`)
    if (outcome === 'accepted' && isHarmless(plan.edit)) await cluster.audit()
    if (outcome === 'refused' && plan.remedy === 'keepThisState') await keepState(cluster, plan)
    await rollBack(cluster, plan)
  } catch (error) {
    problem = (error as Error).message
  }
  await cluster.stop(everyReplica, 'kill')
  const { changes, isDeployed } = cluster.ledger
  const change = changes.earlier ?? changes.later
  // No replica can see the edit of a helper, so what follows from it is only counted.
  const isExcused = plan.edit.kind === 'helper' && isDeployed
  const summary = isExcused ? undefined : change ? `a value changed: ${change}` : problem
  if (summary === undefined) {
    rmSync(folder, { recursive: true })
    return { outcome, changes }
  }
  const log = cluster.lines.join('\n')
  writeFileSync(join(folder, 'log.txt'), log)
  return { outcome, changes, failure: { summary, log, folder } }
}

async function runOldRelease(cluster: Deployment, plan: Case): Promise<void> {
  const [replica] = cluster.start(everyReplica, 'old')
  await cluster.serves(cluster.replicas, 0)
  if (plan.bonus === 'first') await replica?.ask('grantBonus')
  if (plan.hasLargeState) await replica?.ask('fill', 25_000)
  cluster.load(['deposit', 'setPrice'])
  await cluster.serves(cluster.replicas, 40)
  if (plan.bonus === 'last') await replica?.ask('grantBonus')
  if (plan.when === 'idle') await cluster.idleSecond()
}

/** Which complaints may explain that a replica does not serve after the edit. */
function allowedRefusal({ edit, to, stop, when }: Case): ((text: string) => boolean) | undefined {
  if (!isHarmless(edit)) return anyComplaint
  if (to !== 'all' || stop !== 'kill' || when !== 'under load') return undefined
  return (text) => editedCommands(edit).some((name) => text.includes(name))
}

/**
 * A rolling deployment goes on after a refusal, as a careless operator would, so that the edit reaches a majority.
 * @returns whether all replicas serve afterwards
 */
async function deploy(cluster: Deployment, plan: Case): Promise<boolean> {
  const order = everyReplica.map((index) => [(plan.first + index) % 3])
  const batches = { one: order.slice(0, 1), all: [everyReplica], rolling: order }[plan.to]
  const calls = plan.when === 'idle' ? 0 : 10
  const isRefusal = allowedRefusal(plan)
  let isServing = true
  for (const batch of batches) {
    await cluster.stop(batch, plan.stop)
    cluster.ledger.isDeployed = true
    // The others keep serving, and the stopped replica misses some calls.
    const others = cluster.replicas.filter(({ hasExited }) => !hasExited)
    if (isServing) await cluster.serves(others, calls, isRefusal)
    isServing = await cluster.serves(cluster.start(batch, 'new'), calls, isRefusal)
  }
  cluster.load(commandNames)
  // Once a harmless edit has started, nothing excuses it.
  const isExcused = isServing && isHarmless(plan.edit) ? undefined : isRefusal
  return cluster.serves(cluster.replicas, 40, isExcused)
}

/** The remedy is safe only on a replica whose commands have the old meaning. Without such a replica, this does nothing. */
async function keepState(cluster: Deployment, { edit, to, first }: Case): Promise<void> {
  if (!isHarmless(edit) && to !== 'one') return
  const keeper = cluster.replicas[(first + 1) % 3] as ReplicaProcess
  cluster.log(`keepThisState() on ${keeper.name}`)
  await cluster.until('keepThisState() to succeed', () =>
    keeper.ask('keepThisState').then(
      () => true,
      (error: Error) => {
        cluster.log(error.message)
        if (keeper.hasExited) throw error
        return false
      },
    ),
  )
  if (!isHarmless(edit)) return
  cluster.start(
    everyReplica.filter((index) => cluster.replicas[index]?.hasExited),
    'new',
  )
  await cluster.audit()
}

/** The old code may be refused in turn, but only if somebody has seen a value with the new meaning. */
async function rollBack(cluster: Deployment, { edit }: Case): Promise<void> {
  await cluster.stop(everyReplica, 'close')
  const mayRefuse = cluster.ledger.hasNewMeaning || edit.kind === 'helper'
  cluster.start(everyReplica, 'old')
  if (!mayRefuse || (await cluster.serves(cluster.replicas, 40, anyComplaint)))
    await cluster.audit()
}
