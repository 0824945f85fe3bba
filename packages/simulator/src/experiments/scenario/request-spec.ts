import { wholeNumberIn } from '@quorate/jobs/settings/setting-text'
import type { Protocol } from '@quorate/protocol-api'
import { minNonce, type TextWithNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Target } from '../../simulation/faults/fault.ts'
import { formatTarget, parseNodes, parseTarget } from '../../simulation/faults/target-spec.ts'
import {
  formatTiming,
  parseTiming,
  type Timing,
  triggersIn,
} from '../../simulation/triggers/timing.ts'
import { commandOf, type ParsedRequest, parseRequest } from './request-text.ts'
import { submitCommandParts } from './submit-command.ts'

/** A membership change that is drawn from the current configuration when it is sent. */
export const randomChange = 'configure random'

/** A request that a scenario scripts: `configure 0,1,2@3s`, `get k1 at 2@restarted`. */
export interface ScriptedRequest extends Timing {
  /** The command alone: `get k1`. */
  readonly command: string
  /** The node to send it to. If undefined, the client finds the leader. */
  readonly target: Target | undefined
}

/** The names that the requests of a run may refer to. */
export interface RequestNames {
  readonly protocol: Protocol
  readonly nodes: number
  readonly workload: string
  readonly triggers: readonly string[]
}

/** @throws RangeError with a one-line message that says what is wrong, where, and how to fix it */
export function parseScriptedRequest(spec: string, names: RequestNames): ScriptedRequest {
  try {
    const [, what, when] = /^(.+)@([^@]+)$/s.exec(spec) ?? []
    if (what === undefined || when === undefined)
      throw new RangeError(`the time is missing: expected a value like '${exampleFor(names)}'`)
    const timing = parseTiming(when.replace(/\s/g, ''), names.triggers)
    if (submitCommandParts(what.trimStart()))
      return parseSubmission(what.trimStart(), timing, names)
    const words = what.trim().split(/\s+/)
    const asked = words.length > 2 && words.at(-2) === 'at' && !hasAtAsArgument(words)
    const command = (asked ? words.slice(0, -2) : words).join(' ')
    checkCommand(command, names)
    const target = asked ? parseAskedNode(words.at(-1) as string, timing, names) : undefined
    return { ...timing, command, target }
  } catch (error) {
    if (error instanceof RangeError) throw new RangeError(`request '${spec}': ${error.message}`)
    throw error
  }
}

function exampleFor({ protocol }: RequestNames): string {
  return protocol.requests.submit ? 'submit alice pays bob 5 at 0@3s' : 'put k1 v1@3s'
}

/** The text stays as it is, with all its spaces, because a real node gets it so. */
function parseSubmission(what: string, timing: Timing, names: RequestNames): ScriptedRequest {
  const { protocol } = names
  if (!protocol.requests.submit || protocol.shape !== 'chain')
    throw new RangeError(`${protocol.title} takes no text as a transaction`)
  const [, command = what, node] = /^(.*) at (\S+) *$/s.exec(what) ?? []
  const transaction = transactionIn({ command })
  if (!transaction?.text && transaction?.nonce === undefined)
    throw new RangeError(`the transaction is missing: expected a value like '${exampleFor(names)}'`)
  try {
    const target = node === undefined ? undefined : parseAskedNode(node, timing, names)
    return { ...timing, command, target }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new RangeError(
      `${error.message}. If 'at ${node}' is a part of the text, add 'at 0' after it`,
    )
  }
}

/**
 * The transaction, if the request submits one.
 * @throws RangeError for an invalid nonce
 */
export function transactionIn({
  command,
}: Pick<ScriptedRequest, 'command'>): TextWithNonce | undefined {
  const parts = submitCommandParts(command)
  if (!parts) return undefined
  const { text, nonce } = parts
  if (nonce === undefined) return { text }
  return { text, nonce: wholeNumberIn(nonce, 'the nonce', minNonce, Number.MAX_SAFE_INTEGER) }
}

/** In `put at 2` and `swap k at 2`, the word `at` is a key or a value. */
function hasAtAsArgument(words: readonly string[]): boolean {
  return words.length === (words[0] === 'put' ? 3 : words[0] === 'swap' ? 4 : 0)
}

function parseAskedNode(text: string, timing: Timing, { nodes, protocol }: RequestNames): Target {
  const hasTrigger = triggersIn(timing).length > 0
  const { roles } = protocol
  const target = parseTarget(text, {
    nodes,
    roles,
    nodeRoles: rolesOfNodes(protocol, nodes),
    leaderRole: protocol.leader,
    hasMembership: false,
    hasTrigger,
  })
  const isOneNode =
    target.kind === 'nodes'
      ? target.nodes.length === 1
      : ['it', 'role', 'random', 'non-leader'].includes(target.kind)
  if (!isOneNode)
    throw new RangeError(`'${text}' is not one node: write its number, a role, random or it`)
  if (protocol.clients?.asks === 'all')
    throw new RangeError(`a client of ${protocol.title} asks every node: leave out 'at ${text}'`)
  return target
}

function checkCommand(command: string, names: RequestNames): void {
  const { protocol, nodes, workload } = names
  const { submit, ...others } = protocol.requests
  if (submit && Object.keys(others).length === 0)
    throw new RangeError(
      `${protocol.title} takes only transactions: expected a value like '${exampleFor(names)}'`,
    )
  if (command === randomChange) {
    if (protocol.requests.configure && protocol.membershipOf) return
    throw new RangeError(`${protocol.title} has no such command`)
  }
  const request = parseRequest(command)
  if (commandOf(request, protocol.requests) === undefined)
    throw new RangeError(`${protocol.title} has no such command`)
  if (request.kind === 'configure')
    parseNodes((command.split(' ')[1] as string).replaceAll('|', ','), nodes)
  if (request.kind === 'transfer' && request.to !== undefined) parseNodes(`${request.to}`, nodes)
  if (request.kind === 'write' && command.includes(' in session '))
    throw new RangeError(`a scripted write has a session of its own: leave out 'in session'`)
  const { proposedValues } = protocol
  if (request.kind === 'propose' && proposedValues && !proposedValues.includes(request.value))
    throw new RangeError(`${protocol.title} decides among ${proposedValues.join(', ')}`)
  if (isKeyValue(request) && workload !== 'key-value')
    throw new RangeError(`it needs the workload key-value, which checks it; this is '${workload}'`)
}

type KeyValueRequest = Extract<ParsedRequest, { readonly kind: 'read' | 'write' }>

export function isKeyValue(request: ParsedRequest): request is KeyValueRequest {
  return request.kind === 'read' || request.kind === 'write'
}

/** Whether a request reads or writes keys. Each such request has a dedicated client. */
export function usesKeys(request: ScriptedRequest): boolean {
  return ['read', 'write'].includes(kindOf(request))
}

/** Whether a request writes a key or proposes a value. */
export function needsDecision(request: ScriptedRequest): boolean {
  return ['write', 'propose'].includes(kindOf(request))
}

export function isSubmission(request: ScriptedRequest): boolean {
  return transactionIn(request) !== undefined
}

function kindOf(request: ScriptedRequest): ParsedRequest['kind'] | 'submit' {
  if (isSubmission(request)) return 'submit'
  return request.command === randomChange ? 'configure' : parseRequest(request.command).kind
}

/** The inverse of `parseScriptedRequest`. */
export function formatScriptedRequest(request: ScriptedRequest): string {
  const { command, target } = request
  return `${command}${target ? ` at ${formatTarget(target)}` : ''}@${formatTiming(request)}`
}
