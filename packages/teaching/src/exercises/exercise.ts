import { existsSync, statSync } from 'node:fs'
import { UsageError } from '@quorate/primitives/usage-error'
import type { AnyNode, CheckWorld } from '@quorate/protocol-api'
import type { SearchOptions } from '@quorate/protocol-checker/search-choice'
import { protocolNamed } from '@quorate/protocols'
import { displayName } from '@quorate/protocols/define-protocol/display-name'
import type { ExerciseEvent, ExerciseRule } from '@quorate/protocols/define-protocol/exercise-rule'
import type { Scenario } from '@quorate/simulator/experiments'
import { fileHint } from '@quorate/user-code/loader/file-hint'
import { exportsOf, loadProtocols } from '@quorate/user-code/loader/user-protocol'

/** What the file `stages.ts` of an exercise exports besides its protocol. */
export interface Exercise {
  /** The name of the protocol: the path of `stages.ts`, which imports the student's node. */
  readonly protocol: string
  readonly stages: readonly Stage[]
  /** The checks of the README's numbered rules. */
  readonly rules: readonly ExerciseRule[]
  /** What each property means, in plain words. */
  readonly explanations: { readonly [property: string]: string }
  /** A node's state in one line. */
  readonly describeNode: (node: AnyNode) => string
}

interface Stage {
  readonly title: string
  readonly cases: readonly StageCase[]
}

export type StageCase = ScriptCase | RandomWalkCase | WorldCase | SimulationCase | FullCheckCase

interface Case {
  /** The situation in words. A counterexample does not show a world's opening, so this must describe it. */
  readonly situation: string
}

interface CaseWithGoal extends Case {
  /** A `sometimes` condition that must be reached, since a node that does nothing violates no safety property. */
  readonly reaches: string
}

/** The nodes of a run, and the commands that clients may send to them. */
export type Cluster = Pick<CheckWorld, 'nodes' | 'commands'>

/** A scripted run, in which each step is checked against the rules. */
export interface ScriptCase extends Case, Cluster {
  readonly script: readonly ExerciseEvent[]
}

/** Runs of random events, in which each step is checked against the rules. */
export interface RandomWalkCase extends Case, Cluster {
  /** The walks have the seeds from 1 to this number. */
  readonly walks: number
  readonly stepsPerWalk: number
}

export interface WorldCase extends CaseWithGoal {
  readonly world: Omit<CheckWorld, 'name'>
}

export interface SimulationCase extends CaseWithGoal {
  readonly scenario: Omit<Scenario, 'protocol' | 'seed'>
  /** The scenario runs with the seeds from 1 to this number. */
  readonly seeds: number
}

/** What `quorate check` does with any protocol file. */
export interface FullCheckCase extends Case {
  readonly check: SearchOptions
}

/** An exercise at one of its stages, with only the rules that are checked there. */
export function atStage(exercise: Exercise, stage: number): Exercise {
  const isDue = ({ rule, fromStage }: ExerciseRule) =>
    (fromStage ?? Number.parseInt(rule, 10)) <= stage
  return { ...exercise, rules: exercise.rules.filter(isDue) }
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
  if (!existsSync(protocol)) {
    const hint = fileHint(folder, 'protocol')
    const remedy = hint === undefined ? `: ${advice}` : `. ${hint}`
    throw new UsageError(`${folder} is a folder without a file stages.ts${remedy}`)
  }
  await loadProtocols([protocol], notify)
  const exported = (await exportsOf(protocol)) as Partial<Exercise>
  const { stages, rules, explanations, describeNode } = exported
  const hasCases = (stage: Stage) => Array.isArray(stage?.cases) && stage.cases.length > 0
  const hasStages = Array.isArray(stages) && stages.length > 0 && stages.every(hasCases)
  if (!hasStages || !rules || !explanations || !describeNode)
    throw new UsageError(`${protocol} does not have the stages of an exercise: ${advice}`)
  const current = Object.entries(explanations).map(([property, text]) => [
    displayName(protocolNamed(protocol), property),
    text,
  ])
  return { protocol, stages, rules, explanations: Object.fromEntries(current), describeNode }
}
