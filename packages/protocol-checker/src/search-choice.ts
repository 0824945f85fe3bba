import { availableParallelism } from 'node:os'
import { budgetSecondsOf } from '@quorate/jobs/input/time-budget'
import { byteCount } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'

const searchNames = ['breadth-first', 'depth-first', 'bitstate', 'deep'] as const
type SearchName = (typeof searchNames)[number]

/** How a world is searched. */
export interface SearchOptions {
  /**
   * Runs only this search. By default, the check runs simulations, a breadth-first search and a deep search. The
   * breadth-first search finds a shortest counterexample.
   */
  readonly search?: 'breadth-first' | 'depth-first' | 'bitstate' | 'deep' | undefined
  /**
   * The number of threads for the simulations, and for a depth-first or deep search (default: one per core). If you
   * check your own protocol, give it as a file name, because each thread has to load the file.
   */
  readonly threads?: number | undefined
  /** The max memory for visited states, such as `512MB`. */
  readonly memory?: string | undefined
  /** The random seed of the simulations and the deep search (default: 1). */
  readonly seed?: number | undefined
  /**
   * The number of steps of the deep search. 0 skips both the deep search and the simulations. By default, the search
   * takes as many steps as one core does in about a minute.
   */
  readonly steps?: number | undefined
  /**
   * Continues the deep search for this long, such as `1h`. The longer the search runs, the larger the bounds of its
   * worlds become.
   */
  readonly budget?: string | undefined
  /** The URL of a Redis or Valkey server. The deep search then runs on `quorate worker`s instead of threads. */
  readonly redis?: string | undefined
  /** Treats all nodes, or these nodes, as interchangeable: `true`, `[1, 2]` or `'1,2'`. */
  readonly symmetry?: boolean | readonly number[] | string | undefined
  /**
   * With `partial-order`, the search visits fewer states, but checks only the properties that concern outputs and
   * replies.
   */
  readonly reduction?: 'none' | 'partial-order' | undefined
}

/** The search settings for a world, with defaults filled in. */
export interface SearchChoice {
  readonly name: SearchName
  /** Whether the user named no search, so that simulations and a deep search may be added. */
  readonly isDefault: boolean
  readonly threads: number
  /** The limit for the states seen; undefined for the default of the search. */
  readonly memoryBytes: number | undefined
  readonly seed: number
  /** Undefined for the default; infinite with a budget. */
  readonly steps: number | undefined
  readonly budgetSeconds: number | undefined
  readonly redis: string | undefined
  readonly symmetry: 'none' | 'nodes' | readonly number[]
  readonly reduction: 'none' | 'partial-order'
}

/** @throws UsageError for an unknown search, or for options that do not go together */
export function searchChoice(options: SearchOptions): SearchChoice {
  const {
    search = 'breadth-first',
    threads,
    memory,
    seed,
    steps,
    budget,
    redis,
    symmetry = false,
  } = options
  const name = searchNames.find((known) => known === search)
  if (!name) {
    throw new UsageError(`--search '${search}': the searches are ${searchNames.join(', ')}`)
  }
  const isDefault = options.search === undefined && !symmetry && options.reduction === undefined
  const only = (flag: string, given: unknown, ...names: readonly SearchName[]) => {
    if (given === undefined || names.includes(name) || (isDefault && names.includes('deep'))) return
    throw new UsageError(`--${flag} goes with --search ${names.join(' or ')}, not ${name}`)
  }
  // Every search can run in one thread.
  only('threads', threads === 1 ? undefined : threads, 'depth-first', 'deep')
  only('memory', memory, 'breadth-first', 'depth-first', 'bitstate')
  only('seed', seed, 'deep')
  only('steps', steps, 'deep')
  only('budget', budget, 'deep')
  only('redis', redis, 'deep')
  only('symmetry', symmetry || undefined, 'breadth-first')
  only('reduction', options.reduction, 'breadth-first')
  if (steps !== undefined && budget !== undefined)
    throw new UsageError('give --steps or --budget, not both')
  if (steps === 0 && name === 'deep')
    throw new UsageError('--search deep needs more than 0 --steps')
  return {
    name,
    isDefault,
    threads: threads ?? availableParallelism(),
    memoryBytes: memory === undefined ? undefined : memoryOf(memory, name),
    seed: seed ?? 1,
    steps: budget === undefined ? steps : Number.POSITIVE_INFINITY,
    budgetSeconds: budget === undefined ? undefined : budgetSecondsOf(budget),
    redis,
    symmetry: symmetryOf(symmetry),
    reduction: reductionOf(options.reduction),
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
  deep: { min: 0, max: 0 },
}

function memoryOf(text: string, search: SearchName): number {
  const bytes = bytesOf(text)
  const { min, max } = memoryBounds[search]
  if (bytes >= min && bytes <= max) return bytes
  const range =
    bytes < min ? `needs at least ${byteCount(min)}` : `can use ${byteCount(max)} at most`
  throw new UsageError(`--memory '${text}': a ${search} search ${range}`)
}

function symmetryOf(given: NonNullable<SearchOptions['symmetry']>): SearchChoice['symmetry'] {
  if (typeof given === 'boolean') return given ? 'nodes' : 'none'
  if (typeof given !== 'string') return given
  if (/^\d+(,\d+)+$/.test(given)) return given.split(',').map(Number)
  throw new UsageError(`--symmetry '${given}': list the interchangeable nodes, such as 1,2`)
}

function reductionOf(given: string | undefined): SearchChoice['reduction'] {
  if (given === undefined || given === 'none') return 'none'
  if (given === 'partial-order') return given
  throw new UsageError(`--reduction '${given}': the only reduction is partial-order`)
}
