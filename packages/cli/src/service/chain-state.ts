import { BadRequestError, type Client, type StateReading } from '@quorate/cluster'
import { hasKind } from '@quorate/cluster/wire/call-error-kind'
import { formatInteger } from '@quorate/primitives/quantity'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { type ConnectionFlags, print } from './connection.ts'

export interface StateFlags extends ConnectionFlags {
  readonly prefix?: boolean
  readonly revision?: number
  readonly final?: boolean
}

/** Whether a node has refused a request to the store because it runs a chain with a state. */
export function isFromChainWithState(error: unknown): boolean {
  return error instanceof BadRequestError && hasKind(error.message, 'chainWithState')
}

/** Prints a key or a prefix of a chain's state. Returns false if the key is missing. */
export async function printState(client: Client, key: string, flags: StateFlags): Promise<boolean> {
  if (flags.revision !== undefined)
    throw new UsageError('a chain has no revisions: leave out --revision, or use --final')
  const reading = await client.readState(key, flags)
  const { entries, ...where } = reading
  if (entries.length === 0 && !flags.prefix) {
    print(flags, null, '')
    process.stderr.write(`quorate: there is no key '${oneLine(key)}' ${originOf(reading)}\n`)
    return false
  }
  for (const entry of entries) {
    const { value } = entry
    const text = oneLine(typeof value === 'string' ? value : JSON.stringify(value))
    print(flags, { ...entry, ...where }, flags.prefix ? `${oneLine(entry.key)}\t${text}` : text)
  }
  // As for a store, a pipe gets only the values.
  if (!flags.json) process.stderr.write(`Read ${originOf(reading)}.\n`)
  return true
}

function originOf({ node, block, isFinal }: StateReading): string {
  const name = `block ${oneLine(block.id.slice(-12))}, ${isFinal ? 'final' : 'not final'}`
  return `on node ${node} at height ${formatInteger(block.height)} (${name})`
}
