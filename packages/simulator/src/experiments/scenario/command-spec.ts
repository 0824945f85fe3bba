import type { Protocol } from '@quorate/protocol-api'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'
import { formatCommandName, parseCommandName } from '../../simulation/workload/command-names.ts'
import type { ListedCommand } from '../../simulation/workload/listed-commands.ts'

/** The protocol, nodes and clients that listed commands may refer to. */
interface CommandTargets {
  readonly protocol: Protocol
  readonly nodes: number
  readonly clients: number
}

/**
 * Parses a command as written in scenarios: `0>2:lock@12ms`, a retry `0>1@512ms`, or `0>2:*@5s`.
 * @throws RangeError with a one-line message that says what is wrong, where, and how to fix it
 */
export function parseListedCommand(spec: string, targets: CommandTargets): ListedCommand {
  try {
    const [, client, to, name, at] = /^(\d+)>(\d+)(?::(.+))?@([^@]+)$/.exec(spec.trim()) ?? []
    if (at === undefined)
      throw new RangeError('expected a client, a node, a kind and a time, such as 0>2:lock@12ms')
    return {
      client: numberOf('client', Number(client), targets.clients),
      to: numberOf('node', Number(to), targets.nodes),
      command:
        name === undefined
          ? 'retry'
          : name === '*'
            ? 'drawn'
            : parseCommandName(name, targets.protocol),
      atMicros: parseDuration(at),
    }
  } catch (error) {
    if (error instanceof RangeError) throw new RangeError(`command '${spec}': ${error.message}`)
    throw error
  }
}

function numberOf(what: 'client' | 'node', number: number, count: number): number {
  if (number < count) return number
  throw new RangeError(`there is no ${what} ${number}: set ${what}s to at least ${number + 1}`)
}

/** The inverse of `parseListedCommand`. */
export function formatListedCommand({ client, to, command, atMicros }: ListedCommand): string {
  const name =
    command === 'retry' ? '' : command === 'drawn' ? ':*' : `:${formatCommandName(command)}`
  return `${client}>${to}${name}@${formatDuration(atMicros)}`
}
