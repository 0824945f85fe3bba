import { availableParallelism } from 'node:os'
import { byteCount } from '@quorate/core/experiments'
import type { Command } from 'commander'
import { UsageError } from '../exit-codes.ts'
import { integerFlag } from '../run/run-flags.ts'

const searchNames = ['breadth-first', 'depth-first', 'bitstate', 'guided'] as const
type SearchName = (typeof searchNames)[number]

/** The flags that say how a world is searched. */
export interface SearchFlags {
  readonly search?: string
  readonly threads?: number
  readonly memory?: string
  readonly seed?: number
  readonly steps?: number
  readonly symmetry?: string | true
  readonly reduction?: string
}

/** The search settings for a world, with defaults filled in. */
export interface SearchChoice {
  readonly name: SearchName
  /** For a depth-first search. */
  readonly threads: number
  /** The limit for the states seen; undefined for the default of the search. */
  readonly memoryBytes: number | undefined
  /** For guided walks. */
  readonly seed: number
  readonly steps: number
  readonly symmetry: 'none' | 'nodes' | readonly number[]
  readonly reduction: 'none' | 'partial-order'
}

const defaultSteps = 1_000_000

export function addSearchFlags(command: Command): Command {
  return command
    .option(
      '--search <kind>',
      'breadth-first (finds shortest counterexamples), depth-first (parallel), bitstate or guided (default: breadth-first)',
    )
    .option(
      '--threads <n>',
      'threads for a depth-first search (default: one per core)',
      integerFlag('threads', 1, 64),
    )
    .option('--memory <size>', 'max memory for visited states, such as 512MB')
    .option('--seed <s>', 'random seed for guided walks', integerFlag('seed'))
    .option('--steps <n>', 'total number of steps in guided walks', integerFlag('steps', 1))
    .option(
      '--symmetry [nodes]',
      'symmetry reduction: treat all nodes, or these nodes, as interchangeable',
    )
    .option(
      '--reduction <kind>',
      'partial-order: visit fewer states to save memory, in up to twice the time',
    )
}

/** @throws UsageError for an unknown search, or for flags that do not go together */
export function searchChoice(flags: SearchFlags): SearchChoice {
  const { search = 'breadth-first', threads, memory, seed, steps } = flags
  const name = searchNames.find((known) => known === search)
  if (!name) {
    throw new UsageError(`--search '${search}': the searches are ${searchNames.join(', ')}`)
  }
  const only = (flag: string, given: unknown, ...names: readonly SearchName[]) => {
    if (given === undefined || names.includes(name)) return
    throw new UsageError(`--${flag} goes with --search ${names.join(' or ')}, not ${name}`)
  }
  only('threads', threads, 'depth-first')
  only('memory', memory, 'breadth-first', 'depth-first', 'bitstate')
  only('seed', seed, 'guided')
  only('steps', steps, 'guided')
  only('symmetry', flags.symmetry, 'breadth-first')
  only('reduction', flags.reduction, 'breadth-first')
  return {
    name,
    threads: threads ?? availableParallelism(),
    memoryBytes: memory === undefined ? undefined : memoryOf(memory, name),
    seed: seed ?? 1,
    steps: steps ?? defaultSteps,
    symmetry: symmetryOf(flags.symmetry),
    reduction: reductionOf(flags.reduction),
  }
}

const units: { readonly [unit: string]: number } = {
  kB: 1e3,
  MB: 1e6,
  GB: 1e9,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
}

function bytesOf(text: string): number {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)\s*([kMG]i?B)$/.exec(text) ?? []
  const scale = units[unit]
  if (number === undefined || scale === undefined) {
    throw new UsageError(`--memory '${text}': expected a value like 512MB, in kB, MB or GB`)
  }
  return Math.floor(Number(number) * scale)
}

/** The least and the most memory that may be given for each search. */
const memoryBounds: { readonly [N in SearchName]: { min: number; max: number } } = {
  'breadth-first': { min: 64e6, max: Number.POSITIVE_INFINITY },
  'depth-first': { min: 16e3, max: Number.POSITIVE_INFINITY },
  bitstate: { min: 1e3, max: 2 ** 29 },
  guided: { min: 0, max: 0 },
}

function memoryOf(text: string, search: SearchName): number {
  const bytes = bytesOf(text)
  const { min, max } = memoryBounds[search]
  if (bytes >= min && bytes <= max) return bytes
  const range = bytes < min ? `needs ${byteCount(min)}` : `can use ${byteCount(max)} at most`
  throw new UsageError(`--memory '${text}': a ${search} search ${range}`)
}

function symmetryOf(given: string | true | undefined): SearchChoice['symmetry'] {
  if (given === undefined) return 'none'
  if (given === true) return 'nodes'
  const nodes = given.split(',').map(Number)
  if (!/^\d+(,\d+)+$/.test(given)) {
    throw new UsageError(`--symmetry '${given}': list the interchangeable nodes, such as 1,2`)
  }
  return nodes
}

function reductionOf(given: string | undefined): SearchChoice['reduction'] {
  if (given === undefined || given === 'none') return 'none'
  if (given === 'partial-order') return given
  throw new UsageError(`--reduction '${given}': the only reduction is partial-order`)
}
