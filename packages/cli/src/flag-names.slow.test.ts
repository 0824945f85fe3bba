import { Command, type Option } from 'commander'
import { describe, expect, test } from 'vitest'
import { addCommands } from './commands.ts'
import { AliasOption } from './input/alias-option.ts'

/**
 * The settings that several commands share. A flag stands for such a setting if its name is a common word for the
 * setting, or if its help begins by describing the setting.
 */
const sharedSettings = [
  {
    flag: '--nodes',
    name: counted('n|nodes|replicas|servers|(node|replica|server)(?=-count)|cluster-size'),
    help: /^(the )?(number of|how many) (nodes|replicas|servers)(?! are in each)/,
  },
  {
    flag: '--clients',
    name: counted('clients?|concurrency'),
    help: /^(the )?(numbers? of|how many) (concurrent )?clients/,
  },
  {
    flag: '--for',
    name: /^(for|duration|time|seconds|(run-|max-)time|time-limit)$/,
    help: /^(duration(?! of one )|how long (to run|the run|clients))/,
  },
  {
    flag: '--budget',
    name: /^(budget|deadline|(limit|max)-seconds)$/,
    help: /^max (seconds|time) (per file|of the search)/,
  },
  {
    flag: '--runs',
    name: counted('runs|tests?|trials|iterations|repeats?|repetitions|seed(?=-count)'),
    help: /^((the )?number of|run this many) (seeds|runs)/,
  },
  { flag: '--seeds', name: /^(seeds|seed-range)$/, help: /^(the )?(range of )?seeds to / },
  { flag: '--seed', name: /^((random|first)-)?seed$/, help: /^random seed/ },
  {
    flag: '--faults',
    name: /^(faults|nemes[ie]s|failures|fault-(kinds|types)|random-faults)$/,
    help: /^(the )?(kinds of (random )?fault|faults to inject)/,
  },
  {
    flag: '--threads',
    name: counted('threads?|jobs|workers|parallel(ism)?'),
    help: /^number of threads/,
  },
]

function counted(words: string): RegExp {
  return new RegExp(`^(num-|number-of-)?(${words})(-count)?$`)
}

interface Flag {
  readonly command: Command
  readonly option: Option
  /** Such as `test --nodes`. */
  readonly label: string
}

/** The flags that take a value, in all commands and subcommands. */
function flagsOf(parent: Command): Flag[] {
  return parent.commands.flatMap((command) => [
    ...command.options
      .filter(({ required, optional }) => required || optional)
      .map((option) => ({ command, option, label: `${command.name()} ${option.long}` })),
    ...flagsOf(command),
  ])
}

function secondNames(program: Command): string[] {
  const flags = flagsOf(program)
  const primaries = flags.filter(({ option }) => !(option instanceof AliasOption))
  return primaries.flatMap(({ option, label }) => {
    const names = [
      ...sharedSettings
        .filter(({ name, help }) => name.test(option.name()) || help.test(option.description))
        .map(({ flag }) => flag),
      ...flags.flatMap(({ option: other }) =>
        other instanceof AliasOption && other.long === option.long ? [other.primary] : [],
      ),
      ...primaries
        .filter(({ option: other }) => other.description === option.description)
        .map(({ option: other }) => other.long),
    ]
    const other = names.find((name) => name !== option.long)
    return other === undefined ? [] : [`${label} is also called ${other}`]
  })
}

function takesTime(option: Option): boolean {
  const placeholder = /[<[](time|duration|seconds|ms|minutes)[>\]]/
  const name = /(^|-)(for|budget|time|timeout|duration|interval|delay|latency|seconds|ms)$/
  return placeholder.test(option.flags) || name.test(option.name())
}

/** What a flag makes of a text: a value, or undefined if it refuses the text. */
function parsed({ parseArg }: Option, text: string): unknown {
  try {
    return parseArg ? parseArg(text, undefined) : text
  } catch {
    return undefined
  }
}

function otherTimeParsers(program: Command): string[] {
  const sameTime = ['90s', '1.5m', '1.5min', '90000ms', '0.025h']
  return flagsOf(program)
    .filter(({ option }) => takesTime(option))
    .filter(({ option }) => {
      const values = sameTime.map((text) => parsed(option, text))
      // A flag may check its text, and leave the conversion to the job.
      const keepsTexts = values.every((value, i) => value === sameTime[i])
      const isSame = values.every((value) => value !== undefined && value === values[0])
      const acceptsOthers = ['1m30s', '90sec', 'soon'].some(
        (text) => parsed(option, text) !== undefined,
      )
      return !(keepsTexts || isSame) || acceptsOthers
    })
    .map(({ label }) => label)
}

async function wholeProgram(): Promise<Command> {
  const program = new Command('quorate')
  await addCommands(program, () => true)
  return program
}

test('no setting has two primary names', async () => {
  expect(secondNames(await wholeProgram())).toEqual([])
})

test('every flag that takes a time reads it in the same way', async () => {
  expect(otherTimeParsers(await wholeProgram())).toEqual([])
})

test('every alias belongs to a primary flag of its command', async () => {
  for (const { command, option, label } of flagsOf(await wholeProgram())) {
    if (!(option instanceof AliasOption)) continue
    const primary = command.options.find(({ long }) => long === option.primary)
    expect(primary !== undefined && !(primary instanceof AliasOption), label).toBe(true)
  }
})

describe('a new command is caught', () => {
  test.for([
    ['--node-count <n>', 'the size', '--nodes'],
    ['--size <n>', 'number of replicas', '--nodes'],
    ['--duration <time>', 'when to stop', '--for'],
    ['--num-clients <n>', 'the load', '--clients'],
    ['--iterations <n>', 'the effort', '--runs'],
    ['--nemesis-interval <time>', 'the pace', '--fault-interval'],
    ['--ca-file <file>', 'use TLS, and trust this CA certificate', '--ca'],
  ] as const)('if it adds %s', async ([flag, help, name]) => {
    const program = await wholeProgram()
    program.command('soak').option(flag, help)
    expect(secondNames(program)).toContain(`soak ${flag.split(' ')[0]} is also called ${name}`)
  })

  test.for<[string, (text: string) => unknown]>([
    ['--for <time>', (text) => text],
    ['--warm-up <seconds>', Number],
    ['--poll-interval <n>', Number.parseFloat],
  ])('if it parses %s by itself', ([flag, parse]) => {
    const program = new Command()
    program.command('soak').option(flag, 'a time', parse)
    expect(otherTimeParsers(program)).toHaveLength(1)
  })
})
