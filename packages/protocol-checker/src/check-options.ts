import type { TableOf } from '@quorate/jobs/input/option-table'
import {
  onOrOff,
  parsedByJob,
  repeatedText,
  text,
  wholeNumber,
} from '@quorate/jobs/input/option-types'
import { timeBudget } from '@quorate/jobs/input/time-budget'
import type { JobOptions } from '@quorate/jobs/job'
import { redisOption } from '@quorate/jobs/queue/redis-option'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import type { SearchOptions } from './search-choice.ts'

/** The options of `check`. */
export interface CheckOptions extends SearchOptions, JobOptions {
  /**
   * The world to check. Give the world itself, or its name, number or file. By default, all of the protocol's worlds
   * are checked.
   */
  readonly world?: CheckWorld | string | number | undefined
  /**
   * The number of nodes. The whole check then runs at this size. With `world` or an exhaustive `search`, it
   * only changes the size of one world.
   */
  readonly nodes?: number | undefined
  /** Values for the protocol's parameters, in every world: `{ heartbeatMs: 20 }` or `'heartbeatMs=20'`. */
  readonly parameters?: { readonly [name: string]: number } | string | readonly string[] | undefined
  /** Also checks that the protocol's goal stays reachable from every state. */
  readonly liveness?: boolean | undefined
  /** The max search depth, in events. */
  readonly depth?: number | undefined
  /** The max number of unique states in each world. */
  readonly states?: number | undefined
}

/** The options of a check. Its flags and its validation follow from this table. */
export const checkOptions = {
  world: {
    type: parsedByJob({ type: ['string', 'integer', 'object'] }),
    flag: '--world <name|number|file>',
    help: 'check only this world, from --worlds or a file',
  },
  liveness: {
    type: onOrOff,
    flag: '--liveness',
    help: 'also check that the goal, such as a decision, stays reachable. That does not exclude livelock',
  },
  nodes: {
    type: wholeNumber(1, 64),
    flag: '--nodes <n>',
    help: 'number of nodes in every world and simulation',
  },
  parameters: {
    type: { ...repeatedText, shape: { type: ['object', 'string', 'array'], items: text.shape } },
    flag: '--param <name=value>',
    help: 'set a protocol parameter (repeatable)',
  },
  depth: { type: wholeNumber(), flag: '--depth <n>', help: 'max search depth, in events' },
  states: {
    type: wholeNumber(1),
    flag: '--states <n>',
    help: 'max unique states',
  },
  search: {
    type: parsedByJob<NonNullable<CheckOptions['search']>>(),
    flag: '--search <kind>',
    help: 'run only one search: breadth-first, depth-first (parallel), bitstate (less memory, no proof) or deep',
  },
  threads: {
    type: wholeNumber(1, 64),
    flag: '--threads <n>',
    help: 'number of threads (default: one per core)',
  },
  memory: {
    type: text,
    flag: '--memory <size>',
    help: 'max memory for visited states, such as 512MB',
  },
  seed: {
    type: wholeNumber(),
    flag: '--seed <s>',
    help: 'random seed (default: 1)',
  },
  steps: {
    type: wholeNumber(),
    flag: '--steps <n>',
    help: 'work for the deep search and the simulations; 0 skips both (default: a minute on one core)',
  },
  budget: {
    type: timeBudget,
    flag: '--budget <time>',
    help: 'continue the deep search this long, such as 1h',
  },
  redis: redisOption,
  symmetry: {
    type: parsedByJob({ type: ['boolean', 'array', 'string'], items: { type: 'integer' } }),
    flag: '--symmetry [nodes]',
    help: 'treat all nodes, or these, as interchangeable',
  },
  reduction: {
    type: parsedByJob<NonNullable<CheckOptions['reduction']>>(),
    flag: '--reduction <kind>',
    help: 'partial-order saves memory, but is slower',
  },
} as const satisfies TableOf<Omit<CheckOptions, keyof JobOptions>>
