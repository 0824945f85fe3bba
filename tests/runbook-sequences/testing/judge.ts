import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Random } from 'quorate'
import { Accident } from './accidents/accident.ts'
import { emptyMembers } from './accidents/empty-members.ts'
import { startOldCopy } from './accidents/old-copy.ts'
import type { Build } from './builds.ts'
import { Deployment } from './deployment.ts'
import { Operator } from './operator.ts'
import { Replicas } from './replicas.ts'
import { fixedSequences, randomSequence } from './sequences.ts'
import {
  canChangeMembers,
  describeSetup,
  describeStep,
  type Sequence,
  type Setup,
  type Step,
} from './steps.ts'
import { Store } from './store.ts'

export interface JudgeOptions {
  readonly build: Build
  /** The build of the initial members. Each later start runs `build`, so the cluster is mixed for a while. */
  readonly initialBuild?: Build | undefined
  /** How long the operator waits for any one condition. */
  readonly timeoutMs: number
  /** The flags of `npm run runbook-sequences` that choose these builds. */
  readonly buildFlags?: readonly string[]
}

interface Failure {
  /** One line that says what failed, and in which step. */
  readonly summary: string
  readonly report: string
  /** Has the directories and the logs. */
  readonly folder: string
}

export interface Outcome {
  /** Describes each accident that the sequence reached. */
  readonly accidents: readonly string[]
  readonly failure?: Failure
}

const logLines = 8

/** @param name a seed, or the name of a fixed sequence */
export function sequenceNamed(name: string): Sequence {
  return fixedSequences[name] ?? randomSequence(Number(name))
}

/** Runs a sequence on real processes. A failure leaves its directories and logs in a temporary folder. */
export async function judge(name: string, options: JudgeOptions): Promise<Outcome> {
  const { build, initialBuild = build, timeoutMs, buildFlags = [] } = options
  const { seed, setup, steps } = sequenceNamed(name)
  const folder = mkdtempSync(join(tmpdir(), 'runbook-sequence-'))
  const subject =
    setup.subject === 'store' ? new Store(setup, build, folder) : new Replicas(setup, build)
  const cluster = new Deployment(subject, initialBuild, folder, timeoutMs)
  // Each step has its own random numbers, so that the timing of one step cannot change the choices of the next.
  const randomOf = (index: number) => new Random(seed).split(index)
  const { accidents } = cluster
  let stage = 'the first start'
  try {
    await new Operator(cluster, setup, randomOf(0)).bootstrap()
    cluster.build = build
    for (const [index, step] of steps.entries()) {
      stage = `step ${index + 1}, ${describeStep(step)}`
      cluster.note(stage)
      await perform(step, cluster, setup, randomOf(index + 1))
      await cluster.untilHealthy()
    }
    stage = 'the final check'
    cluster.note(stage)
    await failEachMember(cluster)
    if (canChangeMembers(setup))
      await cluster.until('the members are listed at their addresses', () =>
        cluster.compareAddresses(),
      )
  } catch (error) {
    await cluster.close()
    const summary = `${stage}: ${(error as Error).message.trim()}`
    for (const [index, { log }] of cluster.processes.entries())
      writeFileSync(join(folder, `process-${index}.log`), log)
    const report = [
      `Sequence ${name} failed in ${summary}`,
      `Repeat it with: npm run runbook-sequences -- ${['--only', name, ...buildFlags].join(' ')}`,
      `The directories and the whole logs are in ${folder}`,
      section(`Steps (${describeSetup(setup)})`, steps.map(describeStep)),
      section('What the operator did', cluster.journal),
      ...logTails(cluster),
    ]
    return { accidents, failure: { summary, folder, report: report.join('\n') } }
  }
  await cluster.close()
  rmSync(folder, { recursive: true })
  return { accidents }
}

async function perform(
  step: Step,
  cluster: Deployment,
  setup: Setup,
  random: Random,
): Promise<void> {
  const operator = new Operator(cluster, setup, random)
  if (step.kind !== 'empty' && step.kind !== 'old copy') return await operator.perform(step)
  // The release before an upgrade does not protect against the accidents.
  await operator.finishUpgrade()
  const accident = new Accident(cluster, operator, step)
  await (step.kind === 'empty' ? emptyMembers(accident, step) : startOldCopy(accident, step))
}

/** Kills each member in turn. The others must serve without it, and it must serve again after a restart. */
async function failEachMember(cluster: Deployment): Promise<void> {
  for (const member of cluster.members) {
    await cluster.stop(member, 'SIGKILL')
    await cluster.untilServing(cluster.members.filter((other) => other !== member))
    cluster.startAgain(member)
    await cluster.untilHealthy()
  }
}

/** The ends of the logs of the current members, and of any process that has exited by itself. */
function logTails({ processes, members }: Deployment): string[] {
  return processes
    .filter(
      (process) =>
        process.ownExit !== undefined || members.some((member) => member.process === process),
    )
    .map(({ name, log }) =>
      section(`The log of ${name} ends with`, log.trimEnd().split('\n').slice(-logLines)),
    )
}

function section(title: string, lines: readonly string[]): string {
  return [`${title}:`, ...lines.map((line) => `  ${line}`)].join('\n')
}
