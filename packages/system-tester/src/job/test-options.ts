import {
  type OptionEntry,
  type TableOf,
  tableDefaults,
  tableShapes,
  withoutAliases,
} from '@quorate/jobs/input/option-table'
import {
  commaSeparated,
  decimal,
  type OptionType,
  oneOf,
  onOrOff,
  parseDecimal,
  parsedByJob,
  repeatedText,
  text,
  wholeNumber,
} from '@quorate/jobs/input/option-types'
import { validOptions } from '@quorate/jobs/input/options'
import { timeBudget } from '@quorate/jobs/input/time-budget'
import { numberOf, secondsAsTime, timeMicros, timeWithin } from '@quorate/jobs/input/time-options'
import { seedRangeIn } from '@quorate/jobs/settings/seed-range'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { randomFaultsOf } from '@quorate/simulator/simulation/faults/fault-names'
import { defaultFaultsOfSystem, fileSystems } from '../harness/settings.ts'
import { type FaultKind, latencyDistributions, type TestSettings, workloads } from '../index.ts'
import { faultKindList, faultKindsNamed, faultList } from './fault-list.ts'

/** The flags of `quorate test`, in camel case. Latencies are in milliseconds. */
export interface TestOptions {
  /**
   * A file that describes a system of Node.js programs. It replaces `bin` and `workload`. The test of a system is a
   * search over many seeds.
   */
  readonly system?: string
  /** The program to run as each node. */
  readonly bin?: string
  /** The program's arguments. */
  readonly args?: readonly string[]
  /**
   * The workload, such as `echo`, `broadcast` or `txn-list-append` (default: `lin-kv`). It may also be a file that
   * exports a `UserWorkload`.
   */
  readonly workload?: string
  /** The number of nodes (default: 5). */
  readonly nodes?: number
  /** The number of clients. `2n` means two clients per node. */
  readonly clients?: string | number
  /** How long clients send requests (default: `60s`, or `30s` with a budget). */
  readonly for?: string
  /** The total number of requests per second from all clients (default: 5, or 30 with a budget). */
  readonly rate?: number
  /** The mean latency between nodes (default: 0). */
  readonly latency?: number
  /** The distribution of latencies (default: constant). */
  readonly latencyDist?: TestSettings['latencyDistribution']
  /** Keeps the order of the messages on each link, as TCP does. */
  readonly orderedLinks?: boolean
  /**
   * What a power loss may do to files. `posix` permits everything that POSIX allows, and `ext4` permits only what ext4
   * does. The default is `posix`, except on Windows, where it is `ext4`.
   */
  readonly fileSystem?: NonNullable<TestSettings['fileSystem']>
  /** The kinds of random fault, such as `['partition', 'kill']`. `['all']` stands for the kinds that a search draws. */
  readonly faults?: readonly string[]
  /** The mean time from one start or end of a random fault to the next (default: `10s`). */
  readonly faultInterval?: string
  /** Faults as in `quorate run`, such as `loss:5%@0s`. Unless `for` is given, the run grows until they fit. */
  readonly fault?: readonly string[]
  /** The topology of the broadcast workload (default: `grid`). */
  readonly topology?: string
  /** The consistency models that a transaction workload must satisfy (default: `strict-serializable`). */
  readonly consistencyModels?: readonly string[]
  /** The number of keys in use at a time (default: 10). */
  readonly keyCount?: number
  /** The maximum number of reads and writes in a transaction (default: 4). */
  readonly maxTxnLength?: number
  /** The number of writes after which a key is no longer used (default: 16). */
  readonly maxWritesPerKey?: number
  /** The share of operations that must succeed. */
  readonly availability?: number
  /** The maximum number of messages between nodes per operation. */
  readonly maxMsgsPerOp?: number
  /**
   * The upper limit on the median stable latency. The stable latency of a value is the time until every read includes
   * the value.
   */
  readonly maxMedianLatency?: number
  /**
   * The upper limit on the stable latency of any value. The stable latency of a value is the time until every read
   * includes the value.
   */
  readonly maxLatency?: number
  /** The first seed (default: 1). */
  readonly seed?: number
  /**
   * The number of seeds (default: 1). With a budget, there is no limit by default. With `plan`, a test in virtual time
   * tries up to 20 seeds by default.
   */
  readonly runs?: number
  /** The first and the last seed, such as `101-200`. It replaces `seed` and `runs`. */
  readonly seeds?: string | number
  /**
   * Tries only a share of the seeds. `2/8` is the second of eight shards. No two shards try the same seed, and together
   * they try all the seeds. A shard that would have no seed is refused.
   */
  readonly shard?: string
  /**
   * Searches on all cores until a seed fails, for at most this long, such as `10m`. Each seed draws its own latency,
   * unless `latency` is given. Each seed also draws its own mix of the kinds in `faults`. With a budget, `faults`
   * defaults to all kinds of fault except `disk-loss`, `clock`, `reset` and `shutdown`. For the `echo` workload, it defaults to no faults.
   */
  readonly budget?: string
  /** How many seeds a search runs at once (default: one per core). */
  readonly threads?: number
  /** A file for a JUnit report, with one test case per seed. */
  readonly junit?: string
  /** Uses the real clock, even if the program could run in virtual time. */
  readonly realTime?: boolean
  /**
   * The path of a `shrunk.json` file. The test runs the requests and faults in that file, instead of generating them.
   * The file also gives the first seed.
   */
  readonly plan?: string
  /** Whether to shrink a failing run (default: true). */
  readonly shrink?: boolean
  /** The max time for shrinking, in seconds (default: 60, or 180 with a budget). */
  readonly shrinkSeconds?: number
  /** The directory for the history, the logs and the HTML report (default: no files are written). */
  readonly store?: string
  /** Maelstrom's name for `nodes`. */
  readonly nodeCount?: number
  /** Maelstrom's name for `clients`. */
  readonly concurrency?: string | number
  /** Maelstrom's name for `for`, in seconds. */
  readonly timeLimit?: number
  /** Maelstrom's name for `runs`. */
  readonly testCount?: number
  /** Maelstrom's name for `faults`. */
  readonly nemesis?: readonly FaultKind[]
  /** Maelstrom's name for `faultInterval`, in seconds. */
  readonly nemesisInterval?: number
}

/** A search needs many short runs, with requests in flight when a fault strikes. */
const defaultsWithBudget = {
  for: '30s',
  rate: 30,
  shrinkSeconds: 180,
  runs: Number.POSITIVE_INFINITY,
} as const

/** A request to a system costs more, since it crosses real HTTP parsers. */
const defaultsOfSystem = { for: '20s', rate: 10, shrinkSeconds: 120 } as const

const defaultsOfProgram = { for: '60s', rate: 5, shrinkSeconds: 60 } as const

function defaultsText(name: keyof typeof defaultsOfSystem): string {
  return `(default: ${defaultsOfSystem[name]}. With --bin: ${defaultsOfProgram[name]}, or ${defaultsWithBudget[name]} with --budget)`
}

const faultsOnRequest = randomFaultsOf('harness').filter(
  (kind) => !defaultFaultsOfSystem.some((one) => one === kind),
)

/** Any edit of a program can change its timing, so a stored plan holds only if it does under this many seeds. */
const schedulesPerPlan = 20

export const maxNodes = 1_000

/** How an option relates to a plan. */
interface PlanRole {
  /** The setting of the plan that gets the option's value. */
  readonly setting?: keyof TestSettings
  /** Converts the value, if the setting has another form. The flag is for error messages. */
  toSetting?(value: never, flag: string): unknown
  /** What a stored plan may have as that setting, if that differs from the option's values. */
  readonly storedType?: OptionType<unknown>
  /** Whether the option goes with a stored plan, because it does not describe the requests and faults. */
  readonly besidePlan?: true
}

export type TestEntry = OptionEntry & PlanRole

const duration = timeWithin('1ms', '1000000s')
const seconds = numberOf('s', 0.001, 1e6)
const secondsIn = (time: string, flag: string) => timeMicros(time, flag) / 1e6
const inSeconds = { type: seconds, convert: secondsAsTime, help: 'in seconds' }

const nodeCount = wholeNumber(1, maxNodes)
const clientCount = parsedByJob({ type: ['string', 'integer'] })

const shareOrTotal: OptionType<number> = {
  ...decimal(0, 1),
  parse: (argument, flag) => (argument === 'total' ? 1 : parseDecimal(argument, flag, 0, 1)),
}

/** The options of a test. Its flags, its validation, a plan's settings and the replay command follow from this table. */
export const testOptions = {
  system: { type: text },
  bin: {
    type: text,
    flag: '--bin <program>',
    help: 'the program to run as each node',
    besidePlan: true,
  },
  args: { type: repeatedText },
  workload: {
    type: text,
    flag: '-w, --workload <name>',
    help: `${workloads.map(({ name }) => name).join(', ')}, or a file such as ./bank.ts`,
    default: 'lin-kv',
    setting: 'workload',
  },
  nodes: {
    type: nodeCount,
    flag: '--nodes <n>',
    help: 'number of nodes (default: 5)',
  },
  clients: {
    type: clientCount,
    flag: '--clients <n>',
    help: 'number of clients (default: as in the system. With --bin: one per node, or two for lin-kv)',
  },
  for: {
    type: duration,
    flag: '--for <time>',
    help: `how long clients send requests ${defaultsText('for')}`,
    default: defaultsOfProgram.for,
    setting: 'timeLimitSeconds',
    toSetting: secondsIn,
    storedType: decimal(),
  },
  rate: {
    type: decimal(0, 1e6),
    flag: '--rate <n>',
    help: `requests per second from all clients ${defaultsText('rate')}`,
    default: defaultsOfProgram.rate,
    setting: 'rate',
    storedType: decimal(),
  },
  topology: {
    type: text,
    flag: '--topology <name>',
    help: 'for broadcast: grid, line, total, tree, tree2, tree3 or tree4',
    default: 'grid',
    setting: 'topology',
  },
  consistencyModels: {
    type: commaSeparated,
    flag: '--consistency-models <list>',
    help: 'what transactions must satisfy (default: strict-serializable)',
    default: ['strict-serializable'],
    setting: 'consistencyModels',
  },
  keyCount: {
    type: wholeNumber(1),
    flag: '--key-count <n>',
    help: 'keys in use at a time',
    default: 10,
    setting: 'keyCount',
    storedType: wholeNumber(),
  },
  maxTxnLength: {
    type: wholeNumber(1, 10_000),
    flag: '--max-txn-length <n>',
    help: 'max operations per transaction',
    default: 4,
    setting: 'maxTxnLength',
    storedType: wholeNumber(),
  },
  maxWritesPerKey: {
    type: wholeNumber(1),
    flag: '--max-writes-per-key <n>',
    help: 'max writes to one key',
    default: 16,
    setting: 'maxWritesPerKey',
    storedType: wholeNumber(),
  },
  latency: {
    type: numberOf('ms', 0, 1e6),
    flag: '--latency <ms>',
    help: 'mean latency between nodes (default: each seed of a search draws it; otherwise 0)',
    default: 0,
    setting: 'latencyMs',
    storedType: decimal(),
  },
  latencyDist: {
    type: oneOf(latencyDistributions),
    flag: '--latency-dist <name>',
    help: 'distribution of latencies',
    default: 'constant',
    setting: 'latencyDistribution',
  },
  orderedLinks: {
    type: onOrOff,
    flag: '--ordered-links',
    help: 'deliver messages in order, as TCP does',
    setting: 'orderedLinks',
    besidePlan: true,
  },
  fileSystem: {
    type: oneOf(fileSystems),
    flag: '--file-system <name>',
    help: 'what a power loss may do to files (default: posix, but ext4 on Windows)',
    setting: 'fileSystem',
    besidePlan: true,
  },
  faults: {
    type: faultList,
    flag: '--faults <kinds>',
    help: `kinds of random fault, separated by commas (default: ${defaultFaultsOfSystem.join(', ')}. With --bin: none, unless you give --budget). The others are ${faultsOnRequest.join(', ')}. "all" means the kinds of a search`,
    default: [],
    setting: 'randomFaults',
    toSetting: (names: readonly string[], flag: string) => faultKindsNamed(names, flag) ?? [],
    storedType: repeatedText,
  },
  faultInterval: {
    type: duration,
    flag: '--fault-interval <time>',
    help: 'mean time between the starts and ends of random faults',
    default: '10s',
    setting: 'faultIntervalSeconds',
    toSetting: secondsIn,
    storedType: decimal(),
  },
  fault: {
    type: repeatedText,
    flag: '--fault <spec>',
    help: 'a fault as in quorate run, such as isolate:n0@5s+30s or loss:5%@0s (repeatable)',
    default: [],
    setting: 'faults',
  },
  availability: {
    type: shareOrTotal,
    flag: '--availability <share>',
    help: 'the share of operations that must succeed, or "total" for all of them',
    setting: 'availability',
    storedType: decimal(),
  },
  maxMsgsPerOp: {
    type: decimal(),
    flag: '--max-msgs-per-op <n>',
    help: 'max messages between nodes per operation',
    setting: 'maxMessagesPerOperation',
  },
  maxMedianLatency: {
    type: numberOf('ms'),
    flag: '--max-median-latency <ms>',
    help: 'max median time until all reads include a value',
    setting: 'maxMedianLatencyMs',
  },
  maxLatency: {
    type: numberOf('ms'),
    flag: '--max-latency <ms>',
    help: 'max time until all reads include a value',
    setting: 'maxLatencyMs',
  },
  seed: {
    type: wholeNumber(),
    flag: '--seed <s>',
    help: 'random seed',
    default: 1,
    besidePlan: true,
  },
  runs: {
    type: wholeNumber(1),
    flag: '--runs <n>',
    help: 'number of seeds (default: 30, or more for many roles. With --bin or --fault: 1. With --budget: no limit)',
    default: 1,
    besidePlan: true,
  },
  seeds: {
    type: parsedByJob({ type: ['string', 'integer'] }),
    flag: '--seeds <first-last>',
    help: 'a range of seeds, such as 101-200',
    besidePlan: true,
  },
  shard: {
    type: text,
    flag: '--shard <index/count>',
    help: 'one machine’s share of the seeds, such as 2/8',
  },
  budget: {
    type: timeBudget,
    flag: '--budget <time>',
    help: 'try new seeds for this long, such as 10m',
  },
  threads: {
    type: wholeNumber(1, 1_024),
    flag: '--threads <n>',
    help: 'number of threads (default: one per core)',
    besidePlan: true,
  },
  realTime: {
    type: onOrOff,
    flag: '--real-time',
    help: 'use the real clock instead of virtual time',
    besidePlan: true,
  },
  plan: {
    type: text,
    flag: '--plan <file>',
    help: `repeat the requests and faults of a shrunk.json, with up to ${schedulesPerPlan} seeds`,
    besidePlan: true,
  },
  shrink: {
    type: onOrOff,
    flag: '--no-shrink',
    help: 'do not shrink a failing run',
    default: true,
    besidePlan: true,
  },
  shrinkSeconds: {
    type: numberOf('s'),
    flag: '--shrink-seconds <n>',
    help: `max time for shrinking ${defaultsText('shrinkSeconds')}`,
    default: defaultsOfProgram.shrinkSeconds,
    besidePlan: true,
  },
  store: {
    type: text,
    flag: '--store <directory>',
    help: 'where each run leaves its history, logs and report',
    besidePlan: true,
  },
  junit: {
    type: text,
    flag: '--junit <file>',
    help: 'write a JUnit report, with one case per seed',
    besidePlan: true,
  },
  nodeCount: { type: nodeCount, flag: '--node-count <n>', aliasOf: 'nodes' },
  concurrency: { type: clientCount, flag: '--concurrency <n>', aliasOf: 'clients' },
  timeLimit: { ...inSeconds, flag: '--time-limit <seconds>', aliasOf: 'for' },
  testCount: { type: wholeNumber(1), flag: '--test-count <n>', aliasOf: 'runs', besidePlan: true },
  nemesis: { type: faultKindList, flag: '--nemesis <kinds>', aliasOf: 'faults' },
  nemesisInterval: { ...inSeconds, flag: '--nemesis-interval <seconds>', aliasOf: 'faultInterval' },
} as const satisfies TableOf<TestOptions, PlanRole>

/** Whether each seed has its own latency and mix of faults. A system is searched unless the faults are given. */
export function isSearch({ budget, system, fault, plan }: TestOptions): boolean {
  return budget !== undefined || (system !== undefined && !fault?.length && plan === undefined)
}

/**
 * The options by their primary names. A range of seeds becomes the first seed and the number of runs.
 * @throws UsageError for options that contradict each other
 */
export function primaryOptions(written: TestOptions): TestOptions {
  const { seeds, ...given } = withUsageErrors(() => withoutAliases(testOptions, written))
  if (seeds === undefined) return given
  const other = (['seed', 'runs'] as const).find((name) => given[name] !== undefined)
  if (other) throw new UsageError(`give either --seeds or --${other}, not both`)
  const range = seedRangeIn(String(seeds))
  if (!range)
    throw new UsageError(`--seeds is '${seeds}': write the first and the last, such as 1-1000`)
  const [first, last] = range
  return { ...given, seed: first, runs: last - first + 1 }
}

export function withDefaults(written: TestOptions) {
  const given = primaryOptions(written)
  const ofPlan = given.plan !== undefined && { runs: schedulesPerPlan }
  return {
    ...tableDefaults(testOptions),
    ...(given.budget !== undefined && defaultsWithBudget),
    ...(given.system !== undefined && { ...defaultsOfSystem, workload: given.system }),
    // A program cannot sync a directory on Windows, so POSIX's rules would let every new file be lost.
    ...(process.platform === 'win32' && { fileSystem: 'ext4' as const }),
    ...ofPlan,
    ...given,
  }
}

/** @throws UsageError that names a missing or unknown option, or one with a wrong type or value */
export function validTestOptions(given: TestOptions): TestOptions {
  const options = validOptions(given, tableShapes(testOptions))
  if (options.bin === undefined && options.system === undefined)
    throw new UsageError('bin is missing: give the program to test, or a system')
  const [unused] = optionsReplacedBySystem(options)
  if (unused) throw new UsageError(`${unused} does not apply to a system`)
  return options
}

const notForSystems = [
  'bin',
  'workload',
  'nodes',
  'nodeCount',
  'topology',
  'consistencyModels',
  'keyCount',
  'maxTxnLength',
  'maxWritesPerKey',
  'orderedLinks',
  'maxMedianLatency',
  'maxLatency',
  'realTime',
] as const

/** The given options that only Maelstrom's nodes and workloads have. */
export function optionsReplacedBySystem(given: TestOptions): (keyof TestOptions)[] {
  return given.system === undefined ? [] : notForSystems.filter((name) => given[name] !== undefined)
}

/** The given options that have no effect, because a stored plan describes the whole run. */
export function optionsReplacedByPlan(given: TestOptions): (keyof TestOptions)[] {
  if (given.plan === undefined) return []
  return (Object.keys(testOptions) as (keyof TestOptions)[]).filter((name) => {
    const { flag, besidePlan }: TestEntry = testOptions[name]
    return given[name] !== undefined && flag !== undefined && !besidePlan
  })
}
