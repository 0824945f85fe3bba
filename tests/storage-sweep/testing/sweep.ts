import { join } from 'node:path'
import { mulberry32 } from '@quorate/cluster/testing/power-cut-disk'
import {
  type CrashState,
  type Recording,
  recordCrashStates,
  type SavedDirectory,
} from './crash-states.ts'
import { below, type Damage, damageKinds, pick, type Random, withDamage } from './damage.ts'
import { kindOf, writeFiles } from './saved-files.ts'
import { replicas, type Subject, store } from './subjects.ts'
import { type Outcome, type Property, Trial, type Use, Violation } from './trial.ts'
import { Workspace } from './workspace.ts'

export const clusters = {
  'raft-1': { subject: store('raft', 'directory'), size: 1 },
  'raft-3': { subject: store('raft', 'folder'), size: 3 },
  'multi-paxos-3': { subject: store('multi-paxos', 'directory'), size: 3 },
  'replicas-1': { subject: replicas(120_000), size: 1 },
  'replicas-3': { subject: replicas(0), size: 3 },
}
export type ClusterName = keyof typeof clusters

/** Two runs of one kind of cluster. The files of the second are "another cluster's". */
export interface RecordedCluster {
  readonly name: ClusterName
  readonly subject: Subject
  readonly own: Recording
  readonly foreign: Recording
}

export interface SweepOptions {
  /** The sweep ends once it has run this many cases. */
  readonly cases: number
  readonly seed: number
  /** An empty folder. The damaged directories of each finding are left in it. */
  readonly folder: string
  /** The kind of file that each trial damages first; by default, all kinds. */
  readonly file?: string | undefined
  /** The sweep ends early once this returns true. */
  stopsAt?(finding: Finding): boolean
  progress?(result: SweepResult): void
}

export interface Finding {
  readonly property: Property | 'no internal error'
  readonly message: string
  readonly cluster: ClusterName
  readonly damages: readonly Damage[]
  /** Where the damaged directories were saved. */
  readonly folder: string
}

export interface SweepResult {
  cases: number
  readonly outcomes: { [Kind in Use]?: { [Result in Outcome]?: number } }
  /** Each kind of file with each kind of damage that was done to it. */
  readonly damages: Set<string>
  readonly findings: Finding[]
}

/** Most of a trial is waiting for elections. */
const parallelTrials = 6

export async function recordCluster(name: ClusterName, folder: string): Promise<RecordedCluster> {
  const { subject, size } = clusters[name]
  const record = (run: string) =>
    recordCrashStates(subject, { size, name: run, folder: join(folder, `${name}-${run}`) })
  const [own, foreign] = await Promise.all([record('own'), record('foreign')])
  return { name, subject, own, foreign }
}

/**
 * Damages saved crash states, and uses them in each way. The seed decides the damage. The states come from real runs,
 * whose timing varies, so the directories of a finding are saved.
 */
export async function sweep(
  recorded: readonly RecordedCluster[],
  options: SweepOptions,
): Promise<SweepResult> {
  const result: SweepResult = { cases: 0, outcomes: {}, damages: new Set(), findings: [] }
  const damageCases = drawDamageCases(recorded, options)
  const isOver = () =>
    result.cases >= options.cases || result.findings.some((finding) => options.stopsAt?.(finding))
  const work = async (worker: number) => {
    const workspace = await Workspace.create(join(options.folder, `trials-${worker}`))
    while (!isOver()) {
      await runTrial(damageCases.next().value, workspace, result, options.folder)
      workspace.clear()
      options.progress?.(result)
    }
  }
  await Promise.all(Array.from({ length: parallelTrials }, (_, worker) => work(worker)))
  return result
}

interface DamageCase {
  readonly cluster: RecordedCluster
  readonly intact: CrashState
  readonly damaged: CrashState
  readonly damages: readonly Damage[]
  readonly earlier?: SavedDirectory | undefined
  readonly random: Random
}

/** Goes through each cluster, kind of file and kind of damage, again and again. The rest of a trial is random. */
function* drawDamageCases(
  recorded: readonly RecordedCluster[],
  { seed, file }: SweepOptions,
): Generator<DamageCase, never> {
  const random = mulberry32(seed)
  const combinations = recorded.flatMap((cluster) => {
    const names = cluster.own.states.flatMap(({ directories }) =>
      directories.flatMap(({ files }) => [...files.keys()]),
    )
    // Nothing may read a temporary file, so one kind of damage is enough for it.
    return [...new Set(names.map(kindOf))].flatMap((name) =>
      (name.endsWith('.next') ? damageKinds.slice(0, 1) : damageKinds).map((kind) => ({
        cluster,
        name,
        kind,
      })),
    )
  })
  const wanted = combinations.filter(({ name }) => name === (file ?? name))
  if (wanted.length === 0) throw new RangeError(`no directory has a file ${file}`)
  for (;;) {
    // Files that hold writes can be damaged in more ways, so they come up more often.
    const weighted = wanted.flatMap((one) => (one.name.endsWith('N') ? [one, one, one] : [one]))
    const shuffled = weighted
      .map((one) => ({ ...one, rank: random() }))
      .sort((left, right) => left.rank - right.rank)
    for (const { cluster, name, kind } of shuffled) {
      const damageCase = drawDamageCase(cluster, { name, kind }, mulberry32(below(2 ** 32, random)))
      if (damageCase) yield damageCase
    }
  }
}

function drawDamageCase(
  cluster: RecordedCluster,
  first: Omit<Damage, 'member'>,
  random: Random,
): DamageCase | undefined {
  const { states } = cluster.own
  const locations = states.flatMap(({ directories }, time) =>
    directories.flatMap(({ files }, member) =>
      [...files.keys()]
        .filter((name) => kindOf(name) === first.name)
        .map((name) => ({ time, member, name })),
    ),
  )
  const { time, ...file } = pick(locations, random) as (typeof locations)[number]
  const intact = states[time] as CrashState
  const damage = (state: CrashState, one: Damage) => {
    const sources = {
      older: states.slice(0, time).flatMap(({ directories }) => directories[one.member] ?? []),
      peers: states
        .slice(0, time + 1)
        .slice(-50)
        .flatMap(({ directories }) => directories.toSpliced(one.member, 1)),
      foreign: cluster.foreign.states.flatMap(({ directories }) => directories[one.member] ?? []),
    }
    return withDamage(state, one, sources, random)
  }
  const damageCase = { cluster, intact, damaged: intact, damages: [], random }
  if (random() < 0.05) return damageCase
  const one = { ...file, kind: first.kind }
  const once = damage(intact, one)
  if (once === undefined) return undefined
  const other = secondDamage(once, one, random)
  const twice = other && damage(once, other)
  return twice
    ? { ...damageCase, damaged: twice, damages: [one, other] }
    : {
        ...damageCase,
        damaged: once,
        damages: [one],
        earlier: lastStateBefore(once, one, states.slice(0, time + 1)),
      }
}

/** The latest state of a directory whose newest segment lies wholly before the damage in a segment. */
function lastStateBefore(
  damaged: CrashState,
  { member, name }: Damage,
  states: readonly CrashState[],
): SavedDirectory | undefined {
  const history = states.flatMap(({ directories }) => directories[member] ?? [])
  const isSegment = (other: string) => kindOf(other) === 'log-N'
  const bytes = damaged.directories[member]?.files.get(name)
  const intact = history.at(-1)?.files.get(name)
  if (bytes === undefined || intact === undefined || !isSegment(name)) return undefined
  const firstDamage = intact.findIndex((byte, offset) => byte !== bytes[offset])
  return history.findLast(({ files }) => {
    if ([...files.keys()].findLast(isSegment) !== name) return false
    // An open segment ends in zeros, the first few of which may belong to its last batch.
    return (files.get(name) as Buffer).findLastIndex((byte) => byte !== 0) + 16 < firstDamage
  })
}

/** In a third of the trials, another file is damaged too, unless no recovery could then know whose data it has. */
function secondDamage(
  { directories }: CrashState,
  first: Damage,
  random: Random,
): Damage | undefined {
  if (random() > 1 / 3) return undefined
  const member = below(directories.length, random)
  const name = pick([...(directories[member]?.files.keys() ?? [])], random) as string
  const second = { member, name, kind: pick(damageKinds, random) as Damage['kind'] }
  // Half of the files of a young directory could then be another's.
  const areMisplaced = [first, second].every(({ kind }) => kind.endsWith("'s"))
  return areMisplaced && member === first.member ? undefined : second
}

async function runTrial(
  damageCase: DamageCase,
  workspace: Workspace,
  result: SweepResult,
  folder: string,
): Promise<void> {
  const { cluster, damaged, damages, random } = damageCase
  const count = (use: Use, outcome: Outcome) => {
    const counts = result.outcomes[use] ?? {}
    result.outcomes[use] = { ...counts, [outcome]: (counts[outcome] ?? 0) + 1 }
    result.cases += 1
  }
  for (const { name, kind } of damages) result.damages.add(`${kindOf(name)}: ${kind}`)
  const trial = new Trial({
    ...damageCase,
    subject: cluster.subject,
    backup: cluster.own.backup,
    workspace,
    count,
  })
  const uses = [() => trial.recover(), () => trial.start(), () => trial.backUp()]
  if (random() < 0.3) uses.push(() => trial.interrupt())
  if (random() < 0.05) uses.push(() => trial.restore())
  for (const use of uses) {
    await use().catch((error: Error) => {
      const saved = join(folder, `finding-${result.findings.length + 1}`)
      for (const [member, { files }] of damaged.directories.entries())
        writeFiles(join(saved, String(member)), files)
      const isViolation = error instanceof Violation
      result.cases += 1
      result.findings.push({
        property: isViolation ? error.property : 'no internal error',
        message: isViolation ? error.message : String(error.stack),
        cluster: cluster.name,
        damages,
        folder: saved,
      })
    })
  }
}
