import { UsageError } from '@quorate/primitives/usage-error'
import { microsPerSecond } from '@quorate/protocol-api'
import type { LockstepNode } from '../../index.ts'
import { HostEnded, type SchemaNetwork } from './schema-network.ts'

/** A function that only waits for this long will never return. */
const maxFunctionMicros = 600 * microsPerSecond

/**
 * Runs a role's function `schema` in a host of its own, as the harness would run a `start`.
 * @returns what went wrong, in words that follow `the schema of db`
 */
export async function runSchemaFunction(
  network: SchemaNetwork,
  host: LockstepNode,
): Promise<string | undefined> {
  network.connect(host)
  network.tell('client', { src: 'c0', body: { type: 'init', msg_id: 1, awaitsStart: true } })
  do await network.settle()
  while (
    network.replies.length === 0 &&
    !network.hasClientExited &&
    network.nowMicros < maxFunctionMicros &&
    network.skipToNextTimer()
  )
  const [reply] = network.replies
  if (reply === undefined) return network.hasClientExited ? undefined : 'never returned'
  const { body } = JSON.parse(reply) as { body: { type: string; text?: string } }
  if (body.type !== 'error') return undefined
  const error = network.incidents.findLast((one) => 'text' in one)
  const missing = network.incidents.flatMap((one) =>
    'name' in one && error?.missing.includes(one.name) ? `. It ${one.words}` : [],
  )
  return `threw ${body.text}${error?.location ? `, at ${error.location}` : ''}${missing[0] ?? ''}`
}

/**
 * Starts a server, sets up its schema, and shuts it down, so that a copy of its data directory needs no recovery.
 * @throws UsageError
 */
export async function setUpSchema(
  role: string,
  network: SchemaNetwork,
  parts: readonly (() => Promise<string | undefined>)[],
): Promise<void> {
  try {
    await network.settle()
    for (const part of parts) {
      const problem = await part()
      if (problem !== undefined) throw new UsageError(`The schema of ${role} ${problem}`)
    }
    await network.shutDown()
  } catch (error) {
    if (!(error instanceof HostEnded)) throw error
    const subject = error.side === 'server' ? role : `The schema of ${role}`
    throw new UsageError(`${subject} ${error.message}`)
  }
}
