import { dataIn } from '@quorate/jobs/input/data-text'
import { text as anyText, repeatedText, wholeNumber } from '@quorate/jobs/input/option-types'
import { UsageError } from '@quorate/primitives/usage-error'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { checkOptions } from '@quorate/protocol-checker/check-options'
import { type GivenOptions, givenFlagNames } from '../input/table-flags.ts'

type WorldCommand = NonNullable<CheckWorld['commands']>[number]

/** The flags that describe a new world, or change one of the protocol's. A program gives a whole world instead. */
export const worldFlags = {
  nodes: checkOptions.nodes,
  parameters: checkOptions.parameters,
  write: {
    type: repeatedText,
    flag: '--write <value[@node]>',
    help: 'add a write of this value (repeatable)',
  },
  propose: {
    type: repeatedText,
    flag: '--propose <value[@node]>',
    help: 'add a proposal of this value (repeatable)',
  },
  read: {
    type: repeatedText,
    flag: '--read <node>',
    help: 'add a read at this node, or at "any" (repeatable)',
  },
  command: {
    type: repeatedText,
    flag: '--command <yaml[@node]>',
    help: "add any command of the protocol, such as '{kind: transfer}@0' (repeatable)",
  },
  timeouts: {
    type: anyText,
    flag: '--timeouts <n>',
    help: 'max timeouts, in total or per timer: election=2,heartbeat=1',
  },
  crashes: {
    type: anyText,
    flag: '--crashes <n>',
    help: 'max crashes; a node may restart at any moment',
  },
  losses: { type: anyText, flag: '--losses <n>', help: 'max lost messages' },
  duplications: {
    type: wholeNumber(),
    flag: '--duplications <n>',
    help: 'max duplicated messages',
  },
  blocks: { type: wholeNumber(), flag: '--blocks <n>', help: 'max mined blocks' },
  atMost: {
    type: repeatedText,
    flag: '--at-most <field=n>',
    help: 'upper bound on a state field, such as currentTerm=2 (repeatable)',
  },
  twin: {
    type: repeatedText,
    flag: '--twin <node:others>',
    help: 'make a node Byzantine by running two copies. With 3:1,2, only nodes 1 and 2 see the second copy of node 3. Its requests alternate (repeatable)',
  },
  disk: {
    type: anyText,
    flag: '--disk <model>',
    help: 'instant, or asynchronous: a node may crash before a write is durable',
  },
  ignored: {
    type: anyText,
    flag: '--ignored <how>',
    help: 'whether a message whose delivery would change nothing is kept in flight, or consumed',
  },
  draws: {
    type: anyText,
    flag: '--draws <values>',
    help: 'results of host.random(), such as 0.25,0.75',
  },
  property: {
    type: repeatedText,
    flag: '--property <name>',
    help: 'check only this property (repeatable)',
  },
}

type WorldFlags = GivenOptions<typeof worldFlags>

/** The flags that add a request, in the order of the world's clients. */
const requestFlags = ['write', 'propose', 'read', 'command'] as const

const requestOf = {
  write: (text: string): WorldCommand => ({ write: valueIn(text), ...nodeOf('write', text) }),
  propose: (text: string): WorldCommand => ({ propose: valueIn(text), ...nodeOf('propose', text) }),
  read: readOf,
  command: commandOf,
}

/** The given flags that describe a new world. The size, parameters and properties may apply to all the worlds of a protocol. */
export function newWorldFlags(flags: WorldFlags): string[] {
  const { nodes: _nodes, parameters: _parameters, property: _property, ...describing } = worldFlags
  return givenFlagNames(describing, flags)
}

/**
 * A world as the flags change it. The check adds the parameters, and validates the result.
 * @throws UsageError for a flag that cannot be parsed
 */
export function worldWith(base: CheckWorld, flags: WorldFlags): CheckWorld {
  const commands = requestFlags.flatMap((flag) => (flags[flag] ?? []).map(requestOf[flag]))
  const { nodes, disk, ignored, draws, atMost, twin, property } = flags
  const twins = twin && twinsOf(twin)
  const given = {
    nodes,
    disk: choiceOf('disk', disk, ['instant', 'asynchronous']),
    ignored: choiceOf('ignored', ignored, ['kept', 'consumed']),
    commands: commands.length > 0 ? alternating(commands, twins ?? base.twins ?? []) : undefined,
    // The given requests replace the clients' own choices.
    clients: commands.length > 0 && base.clients ? [] : undefined,
    atMost: atMost && { ...base.atMost, ...numbersOf('at-most', atMost) },
    twins,
    draws: draws?.split(',').map((text) => numberOf('draws', text)),
    properties: property,
    bounds: boundsWith(base.bounds, flags),
  }
  const set = Object.entries(given).filter(([, value]) => value !== undefined)
  return { ...base, ...Object.fromEntries(set) }
}

/**
 * Checks that the flags agree with the number of nodes in the world that they have changed. The model checker
 * checks this too, but it cannot say which flag is wrong.
 * @throws UsageError if a request or a twin is at a node that the world lacks
 */
export function checkNodes(
  { nodes, commands = [], twins = [] }: CheckWorld,
  flags: WorldFlags,
): void {
  const isMissing = (node: WorldCommand['node']) => typeof node === 'number' && node >= nodes
  for (const flag of requestFlags) {
    for (const text of flags[flag] ?? []) {
      const { node } = requestOf[flag](text)
      if (isMissing(node))
        throw new UsageError(`--${flag} '${text}': the node must be from 0 to ${nodes - 1}`)
    }
  }
  if (flags.nodes === undefined) return
  const inherited = [...commands, ...(flags.twin ? [] : twins)].find(({ node }) => isMissing(node))
  if (inherited)
    throw new UsageError(
      `--nodes is ${nodes}, but the world has a request or a twin at node ${inherited.node}: give more nodes, or choose another --world`,
    )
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
  const { timeouts, crashes, losses, duplications, blocks } = flags
  const given = {
    timeouts: timeouts === undefined ? undefined : timeoutsOf(timeouts),
    crashes: crashes === undefined ? undefined : boundOf('crashes', crashes),
    losses: losses === undefined ? undefined : boundOf('losses', losses),
    duplications,
    blocks,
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
  const node = nodeOf('command', text, end)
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

/** @param start where the search for the @ begins */
function nodeOf(flag: string, text: string, start = 0): Pick<WorldCommand, 'node'> {
  const [, node] = /@([^@]*)$/.exec(text.slice(start)) ?? []
  if (node === undefined || node === 'any') return {}
  if (node === 'all') return { node }
  if (!/^\d+$/.test(node))
    throw new UsageError(`--${flag} '${text}': after @ comes a node, any or all`)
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

function choiceOf(flag: string, text: string | undefined, choices: readonly string[]) {
  if (text === undefined || choices.includes(text)) return text
  throw new UsageError(`--${flag} '${text}': give ${choices.join(' or ')}`)
}

function twinsOf(texts: readonly string[]): { node: number; second: number[] }[] {
  const twins = texts.map(twinOf)
  const repeated = twins.find(({ node }, i) => twins.findIndex((one) => one.node === node) < i)
  if (repeated)
    throw new UsageError(`--twin is given twice for node ${repeated.node}: give it once`)
  return twins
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
