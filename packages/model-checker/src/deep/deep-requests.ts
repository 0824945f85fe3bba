import type { Random } from '@quorate/primitives/random'
import type { Protocol, Type, WorldCommand } from '@quorate/protocol-api'
import { maxCommands } from '../setup/search-setup.ts'

/** Each client has one request, and they compete. */
export function conflictingRequests(
  { family, requests, proposedValues = ['a', 'b'] }: Protocol,
  nodes: number,
  twins: readonly number[],
  hasReads: boolean,
  growth: number,
): WorldCommand[] {
  if (requests.propose)
    return everywhere(
      proposedValues.slice(0, 2).map((propose) => ({ propose })),
      twins,
    )
  if (!requests.write) return []
  const writes = ['a', 'b', 'c', 'd', 'e'].map((write) => ({ write }))
  const read = { read: true } as const
  if (family === 'byzantine') {
    const third =
      3 * (nodes + twins.length) > maxCommands ? [] : hasReads ? [read] : writes.slice(2, 3)
    return everywhere([...writes.slice(0, 2), ...third], twins)
  }
  const retry = { write: 'a', client: 0 }
  return hasReads
    ? [...writes.slice(0, 2), read, read, read]
    : [...writes.slice(0, Math.min(5, 2 + growth)), retry]
}

/** The clients of a log send a second request after the first, retry, and use every kind of request. */
export function sessionRequests(
  protocol: Protocol,
  nodes: number,
  twins: readonly number[],
  hasReads: boolean,
  random: Random,
): WorldCommand[] {
  const first = { write: 'a', client: 0 }
  const second = { write: 'b', client: 0, sequence: 2 }
  const other = { write: 'c', client: 1 }
  const read = { read: true, client: 2 } as const
  if (protocol.family === 'byzantine') {
    const fitting = Math.floor((maxCommands - 1) / (nodes + twins.length))
    return [...everywhere([first, second, hasReads ? read : other].slice(0, fitting), twins), first]
  }
  const { transfer } = protocol.requests
  const lease = { read: 'lease', client: 3 } as const
  return [
    first,
    other,
    second,
    first,
    ...(hasReads ? [read, read, { ...read, sequence: 2 }] : [second]),
    ...(hasReads && hasLeases(protocol) ? [lease, { ...lease, sequence: 2 }] : []),
    ...(transfer ? [{ ...spelledOut(protocol, transfer(random.below(nodes))), client: 4 }] : []),
  ]
}

/** Whether a lease read is another command than a plain one. */
export function hasLeases({ node, requests: { read } }: Protocol): boolean {
  const body = new Uint8Array(0)
  const command = node.schema.command as Type<unknown>
  return !command.equal(read?.(body, true, body), read?.(body, false, body))
}

/** Every node gets each request, and so does the second copy of each twin. */
function everywhere(commands: readonly WorldCommand[], twins: readonly number[]): WorldCommand[] {
  return commands.flatMap((command, client) => [
    { client, ...command, node: 'all' },
    ...twins.map((node) => ({ client, ...command, node, copy: 'second' }) as const),
  ])
}

function spelledOut({ node }: Protocol, command: unknown): WorldCommand {
  const type = node.schema.command as Type<unknown>
  return { command: type.view(command) as NonNullable<WorldCommand['command']> }
}
