import { equalBytes } from '@quorate/primitives/equal-bytes'
import { Random } from '@quorate/primitives/random'
import { utf8Bytes } from '@quorate/primitives/utf8'
import { meaningOf } from '@quorate/properties/request-meaning'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { CheckWorld, WorldCommand } from '@quorate/protocol-api/contract/check-world'
import { clientSigner, signedRequest } from '@quorate/protocol-api/contract/client-signature'
import type { RequestId } from '@quorate/protocol-api/contract/identity'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import type { Type } from '@quorate/protocol-api/contract/schema'
import { storedTransaction } from '@quorate/protocol-api/contract/transaction-nonce'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import type { ExploredCommand } from '../node/shared-world.ts'
import type { Operation } from '../world/linearizability.ts'
import { parseValue } from './parse-value.ts'

/** A command of a world in the protocol's own form, and what it means to the checkers. */
export type WorldRequest = ExploredCommand & Operation

/** All checked worlds use the same signing secret, and their clients sign with it. */
const signatures = new IdealSignatures(new Random(0))
/** The body of every read: the state machine returns its whole state. */
const readBody = utf8Bytes('?')

/**
 * The requests of a world. A command for `all` nodes becomes one request for each node that serves it.
 * @throws RangeError for a command that the protocol does not have
 */
export function requestsOf(
  protocol: Protocol,
  { commands = [], nodes, nonceInText }: CheckWorld,
): WorldRequest[] {
  const isStripped = chainStateOf(protocol) !== undefined && !nonceInText
  const requests = commands.flatMap((given, index): WorldRequest[] => {
    const { node = 'any', copy, client = index, sequence = 1 } = given
    const request = { client, sequence }
    const common = {
      request,
      ...commandOf(protocol, given, request, `commands[${index}]`, isStripped),
    }
    if (node === 'any') return [common]
    if (node !== 'all') return [{ ...common, node, ...(copy && { copy }) }]
    const { kind } = common.command as { readonly kind: string }
    const servers = serversOf(protocol, nodes, kind) ?? Array.from({ length: nodes }, (_, id) => id)
    return servers.map((each) => ({ ...common, node: each }))
  })
  const reads = requests.filter(({ kind }) => kind === 'read')
  const isReadBody = (body: Uint8Array) => reads.some((read) => equalBytes(read.body, body))
  if (requests.some(({ kind, body }) => kind === 'write' && isReadBody(body))) {
    throw new RangeError(
      "a write has the same body as a read ('?' by default): write another value",
    )
  }
  return requests
}

function commandOf(
  protocol: Protocol,
  given: WorldCommand,
  request: RequestId,
  path: string,
  isStripped: boolean,
): Pick<WorldRequest, 'kind' | 'body' | 'command'> {
  const { requests, clients, title } = protocol
  const { write, propose, read, submit, nonce, awaits = 'included', command } = given
  if ([write, propose, read, submit, command].filter((one) => one !== undefined).length !== 1) {
    throw new RangeError(
      `${path} must have exactly one of write, propose, read, submit and command`,
    )
  }
  if (nonce !== undefined && submit === undefined)
    throw new RangeError(`${path} has a nonce, which only submit takes: remove the nonce`)
  const sign = (body: Uint8Array) =>
    clients?.signs
      ? signatures.sign(clientSigner(request.client), signedRequest(request, body))
      : undefined
  if (propose !== undefined) {
    if (!requests.propose) throw new RangeError(`propose: ${title} does not decide on proposals`)
    const body = utf8Bytes(propose)
    return { kind: 'propose', body, command: requests.propose(body) }
  }
  if (write !== undefined) {
    if (!requests.write)
      throw new RangeError(
        `write: ${title} has no log to write to${requests.submit ? ': give a transaction as submit' : ''}`,
      )
    const body = utf8Bytes(write)
    return { kind: 'write', body, command: requests.write(body, sign(body)) }
  }
  if (read !== undefined) {
    if (!requests.read) throw new RangeError(`read: ${title} has no linearizable reads`)
    return {
      kind: 'read',
      body: readBody,
      command: requests.read(readBody, read === 'lease', sign(readBody)),
    }
  }
  if (submit !== undefined) {
    if (!requests.submit) throw new RangeError(`${title} takes no transactions`)
    const body = utf8Bytes(storedTransaction({ text: submit, nonce }, isStripped))
    return { kind: awaits, body, command: requests.submit(body, awaits) }
  }
  const type = protocol.node.schema.command as Type<unknown>
  const parsed = parseValue(type, command, `${path}.command`)
  // A standard request is checked in the same way when it is spelled out as a command.
  return { ...meaningOf(protocol, parsed), command: parsed }
}
