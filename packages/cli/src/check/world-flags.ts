import { type CheckWorld, worldFrom } from '@quorate/core/model-checker'
import { dataIn } from '@quorate/engines/input/data-text'
import { UsageError } from '@quorate/engines/usage-error'
import type { Command } from 'commander'
import { collect, integerFlag } from '../run/run-flags.ts'

type WorldCommand = NonNullable<CheckWorld['commands']>[number]

/** The flags that describe a new world, or change one of the protocol's. */
export interface WorldFlags {
  readonly nodes?: number
  readonly param?: string[]
  readonly write?: string[]
  readonly propose?: string[]
  readonly read?: string[]
  readonly command?: string[]
  readonly timeouts?: string
  readonly crashes?: string
  readonly losses?: string
  readonly duplications?: number
  readonly blocks?: number
  readonly atMost?: string[]
  readonly twin?: string[]
  readonly disk?: string
  readonly ignored?: string
  readonly property?: string[]
  readonly draws?: string
  readonly depth?: number
  readonly states?: number
}

export function addWorldFlags(command: Command): Command {
  return command
    .option('--nodes <n>', 'number of nodes', integerFlag('nodes', 1, 64))
    .option('--param <name=value>', 'set a protocol parameter (repeatable)', collect)
    .option('--write <value[@node]>', 'add a client that writes this value (repeatable)', collect)
    .option(
      '--propose <value[@node]>',
      'add a client that proposes this value (repeatable)',
      collect,
    )
    .option(
      '--read <node>',
      'add a client that reads at this node, or at "any" (repeatable)',
      collect,
    )
    .option(
      '--command <yaml[@node]>',
      "add any command of the protocol, such as '{kind: transfer}@0' (repeatable)",
      collect,
    )
    .option('--timeouts <n>', 'max timeouts, in total or per timer: election=2,heartbeat=1')
    .option('--crashes <n>', 'max crashes; a crashed node may restart at any moment')
    .option('--losses <n>', 'max lost messages')
    .option('--duplications <n>', 'max duplicated messages', integerFlag('duplications'))
    .option('--blocks <n>', 'max mined blocks', integerFlag('blocks'))
    .option(
      '--at-most <field=n>',
      'upper bound on a state field, such as currentTerm=2 (repeatable)',
      collect,
    )
    .option(
      '--twin <node:others>',
      'make a node equivocate as two twins, such as 3:1,2; its requests go to them in turn (repeatable)',
      collect,
    )
    .option(
      '--disk <model>',
      'instant, or asynchronous: a crash may come before a write is durable',
    )
    .option(
      '--ignored <how>',
      'whether messages that change nothing are kept in flight or consumed',
    )
    .option('--draws <values>', 'possible results of host.random(), such as 0.25,0.75')
    .option('--property <name>', 'check only this property (repeatable)', collect)
    .option('--depth <n>', 'max search depth, in events', integerFlag('depth'))
    .option('--states <n>', 'max unique states', integerFlag('states', 1))
}

/** The flags that change the world itself, and not only how far it is explored. */
const worldFlagNames = {
  nodes: '--nodes',
  param: '--param',
  write: '--write',
  propose: '--propose',
  read: '--read',
  command: '--command',
  timeouts: '--timeouts',
  crashes: '--crashes',
  losses: '--losses',
  duplications: '--duplications',
  blocks: '--blocks',
  atMost: '--at-most',
  twin: '--twin',
  disk: '--disk',
  ignored: '--ignored',
  draws: '--draws',
} as const satisfies {
  readonly [F in Exclude<keyof WorldFlags, 'property' | 'depth' | 'states'>]: string
}

type WorldFlag = keyof typeof worldFlagNames

/** Those of the given flags that change the world itself, as they are typed. */
export function worldFlagsIn(flags: WorldFlags): string[] {
  const names = Object.keys(worldFlagNames) as WorldFlag[]
  return names.filter((name) => flags[name] !== undefined).map((name) => worldFlagNames[name])
}

/**
 * A world as the flags change it.
 * @throws UsageError if there can be no such world
 */
export function worldWith(base: CheckWorld, flags: WorldFlags): CheckWorld {
  const commands = [
    ...(flags.write ?? []).map((text) => ({ write: valueIn(text), ...nodeOf(text) })),
    ...(flags.propose ?? []).map((text) => ({ propose: valueIn(text), ...nodeOf(text) })),
    ...(flags.read ?? []).map(readOf),
    ...(flags.command ?? []).map(commandOf),
  ] satisfies WorldCommand[]
  const { nodes, disk, ignored, draws, param, atMost, twin, property } = flags
  const twins = twin?.map(twinOf)
  const given = {
    nodes,
    disk,
    ignored,
    commands: commands.length > 0 ? alternating(commands, twins ?? base.twins ?? []) : undefined,
    parameters: param && { ...base.parameters, ...numbersOf('param', param) },
    atMost: atMost && { ...base.atMost, ...numbersOf('at-most', atMost) },
    twins,
    draws: draws?.split(',').map((text) => numberOf('draws', text)),
    properties: property,
    bounds: boundsWith(base.bounds, flags),
  }
  const set = Object.entries(given).filter(([, value]) => value !== undefined)
  try {
    return worldFrom({ ...base, ...Object.fromEntries(set) })
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(error.message)
    throw error
  }
}

/** The requests to a twin go to its copies in turn. If one copy got them all, it would not equivocate. */
function alternating(
  commands: readonly WorldCommand[],
  twins: readonly { node: number }[],
): WorldCommand[] {
  return commands.map((command, i) => {
    const earlier = commands.slice(0, i).filter(({ node }) => node === command.node)
    const isSecond = earlier.length % 2 === 1 && twins.some(({ node }) => node === command.node)
    return isSecond ? { ...command, copy: 'second' } : command
  })
}

function boundsWith(base: CheckWorld['bounds'], flags: WorldFlags): CheckWorld['bounds'] {
  const { timeouts, crashes, losses, duplications, blocks, depth, states } = flags
  const given = {
    timeouts: timeouts === undefined ? undefined : timeoutsOf(timeouts),
    crashes: crashes === undefined ? undefined : boundOf('crashes', crashes),
    losses: losses === undefined ? undefined : boundOf('losses', losses),
    duplications,
    blocks,
    depth,
    states,
  }
  const set = Object.entries(given).filter(([, value]) => value !== undefined)
  return { ...base, ...Object.fromEntries(set) }
}

function timeoutsOf(text: string): NonNullable<CheckWorld['bounds']>['timeouts'] {
  if (!text.includes('=')) return boundOf('timeouts', text)
  const bounds = new Map<string, number | 'any'>()
  for (const pair of text.split(',')) {
    const [timer = '', max = '', ...more] = pair.split('=')
    if (timer === '' || more.length > 0) {
      throw new UsageError(`--timeouts '${text}': expected a value like election=2,heartbeat=1`)
    }
    if (bounds.has(timer)) {
      throw new UsageError(`--timeouts '${text}': the ${timer} timer is named twice`)
    }
    bounds.set(timer, boundOf('timeouts', max, text))
  }
  return Object.fromEntries(bounds)
}

/** @param whole the full value of the flag, for errors, if `text` is only a part of it */
function boundOf(flag: string, text: string, whole = text): number | 'any' {
  if (text === 'any') return text
  if (!/^\d+$/.test(text)) {
    throw new UsageError(`--${flag} '${whole}': give a number, or any`)
  }
  if (!Number.isSafeInteger(Number(text))) {
    throw new UsageError(`--${flag} '${whole}': write a smaller number, or any`)
  }
  return Number(text)
}

function readOf(node: string): WorldCommand {
  if (node === 'any') return { read: true }
  if (!/^\d+$/.test(node)) throw new UsageError(`--read '${node}': give a node, or any`)
  return { read: true, node: Number(node) }
}

function commandOf(text: string): WorldCommand {
  // An @ inside the braces belongs to the command.
  const end = text.lastIndexOf('}') + 1
  const wrong = (why: string) => new UsageError(`--command '${text}': ${why}`)
  if (end === 0 || !/^(@[^@]*)?$/.test(text.slice(end)))
    throw wrong("expected a value like '{kind: transfer, to: 1}@0'")
  const node = nodeOf(text.slice(end))
  try {
    return { command: dataIn(text.slice(0, end)) as NonNullable<WorldCommand['command']>, ...node }
  } catch (error) {
    throw wrong((error as Error).message)
  }
}

/** The part of `value@node` before the sign. */
function valueIn(text: string): string {
  return text.replace(/@[^@]*$/, '')
}

function nodeOf(text: string): Pick<WorldCommand, 'node'> {
  const [, node] = /@([^@]*)$/.exec(text) ?? []
  if (node === undefined || node === 'any') return {}
  if (node === 'all') return { node }
  if (!/^\d+$/.test(node)) throw new UsageError(`'${text}': after @ comes a node, any or all`)
  return { node: Number(node) }
}

/** Reads pairs such as `clients=2`. */
export function numbersOf(flag: string, pairs: readonly string[]): { [name: string]: number } {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [name = '', value = '', ...more] = pair.split('=')
      if (name === '' || value === '' || more.length > 0) {
        throw new UsageError(`--${flag} '${pair}': expected a value like name=2`)
      }
      return [name, numberOf(flag, value, pair)]
    }),
  )
}

function numberOf(flag: string, text: string, given = text): number {
  const value = Number(text)
  if (text.trim() === '' || !Number.isFinite(value)) {
    throw new UsageError(
      `--${flag} '${given}': ${given === text ? 'it' : 'the value'} must be a number`,
    )
  }
  return value
}

function twinOf(text: string): { node: number; second: number[] } {
  const [, node, others] = /^(\d+):(\d+(?:,\d+)*)$/.exec(text) ?? []
  if (node === undefined || others === undefined) {
    throw new UsageError(
      `--twin '${text}': give the node, and the nodes that see its second copy, such as 3:1,2`,
    )
  }
  return { node: Number(node), second: others.split(',').map(Number) }
}
