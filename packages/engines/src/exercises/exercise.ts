import { existsSync, statSync } from 'node:fs'
import type { Scenario } from '@quorate/core/experiments'
import type { AnyNode, CheckWorld } from '@quorate/core/model'
import { protocolNamed } from '@quorate/core/protocols'
import { UsageError } from '../usage-error.ts'
import { exportsOf, loadProtocols } from '../user-files/user-protocol.ts'

/** What the file `stages.ts` of an exercise exports besides its protocol. */
export interface Exercise {
  /** The name of the protocol: the path of `stages.ts`, which imports the student's node. */
  readonly protocol: string
  readonly stages: readonly Stage[]
  /** What each property means, in plain words. */
  readonly explanations: { readonly [property: string]: string }
  /** A node's state in one line. */
  readonly describeNode: (node: AnyNode) => string
}

export interface Stage {
  readonly title: string
  readonly cases: readonly StageCase[]
}

export type StageCase = WorldCase | SimulationCase

interface Case {
  /** The situation in words. A counterexample does not show a world's opening, so this must describe it. */
  readonly situation: string
  /** A `sometimes` condition that must be reached, since a node that does nothing violates no safety property. */
  readonly reaches: string
}

export interface WorldCase extends Case {
  readonly world: Omit<CheckWorld, 'name'>
}

export interface SimulationCase extends Case {
  readonly scenario: Omit<Scenario, 'protocol' | 'seed'>
  /** The scenario runs with the seeds from 1 to this number. */
  readonly seeds: number
}

/** `raft` means the built-in protocol even if there is a folder of that name, which is then `./raft`. */
export function isExerciseFolder(name: string): boolean {
  if (protocolNamed(name) !== undefined) return false
  return existsSync(name) && statSync(name).isDirectory()
}

/** @throws UsageError if the folder has no exercise, or if its files cannot be loaded */
export async function loadExercise(
  folder: string,
  notify?: (sentence: string) => void,
): Promise<Exercise> {
  const protocol = `${folder.replace(/[\\/]+$/, '')}/stages.ts`
  const advice = 'create an exercise with quorate new NAME --exercise raft'
  if (!existsSync(protocol))
    throw new UsageError(`${folder} is a folder without a file stages.ts: ${advice}`)
  await loadProtocols([protocol], notify)
  const { stages, explanations, describeNode } = (await exportsOf(protocol)) as Partial<Exercise>
  const hasCases = (stage: Stage) => Array.isArray(stage?.cases) && stage.cases.length > 0
  const hasStages = Array.isArray(stages) && stages.length > 0 && stages.every(hasCases)
  if (!hasStages || !explanations || !describeNode)
    throw new UsageError(`${protocol} does not have the stages of an exercise: ${advice}`)
  return { protocol, stages, explanations, describeNode }
}
