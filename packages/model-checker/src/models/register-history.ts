import type { History, Operation } from '@quorate/properties/history'
import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import {
  type RegisterCommand,
  type RegisterResult,
  registerModel,
} from '@quorate/properties/linearizability/register-model'
import {
  bool,
  type Infer,
  list,
  type NodeId,
  natural,
  option,
  perNode,
  struct,
  text,
} from '@quorate/protocol-api'
import type { Envelope, HistoryInvariant, HistoryVariable, Observation } from '../world/history.ts'
import type { RegisterMessage } from './register-client.ts'

const Invocation = struct({
  /** The value that is put; absent for a get. */
  put: option(text),
  /**
   * The predecessors of this operation: for each other client, the index of its last completed operation, if
   * any.
   */
  before: perNode(natural),
})
type Invocation = Infer<typeof Invocation>

const Completion = struct({
  invocation: Invocation,
  /** The result of a get; absent if the register was never written. */
  got: option(text),
})

/**
 * The history of a register's clients, in the form of Stateright's `LinearizabilityTester`. It has no
 * timestamps, only the real-time order of operations. So two runs that look the same to clients end in the
 * same state.
 */
const RegisterHistory = struct({
  /**
   * False once a client has invoked an operation while another was pending, or got a response without a
   * request.
   */
  valid: bool,
  /** By client: the completed operations, in order. A client that has invoked none has no entry. */
  completed: perNode(list(Completion)),
  inFlight: perNode(Invocation),
})
export type RegisterHistory = Infer<typeof RegisterHistory>

/** The history variable of a register, which must be linearizable in every state. */
export const registerHistory: HistoryVariable<RegisterHistory> = {
  initial: { ...RegisterHistory.initial(), valid: true },
  observes: ({ received, sent }) =>
    (received !== undefined && isAnswer(messageIn(received))) ||
    sent.some((envelope) => isRequest(messageIn(envelope))),
  after,
  identity: {
    hash: (history) => RegisterHistory.hash(0, history),
    equal: (left, right) => RegisterHistory.equal(left, right),
  },
  rename: (history, renaming) => RegisterHistory.rename(history, renaming),
  always: [linearizable()],
}

const messageIn = ({ message }: Envelope): RegisterMessage => message as RegisterMessage
const isAnswer = ({ kind }: RegisterMessage): boolean => kind === 'putOk' || kind === 'getOk'
const isRequest = ({ kind }: RegisterMessage): boolean => kind === 'put' || kind === 'get'

/** The history after a step: records the client's response first, and then its next invocation. */
function after(before: RegisterHistory, { node, received, sent }: Observation): RegisterHistory {
  const history = RegisterHistory.copy(before)
  if (received && isAnswer(messageIn(received))) complete(history, node, messageIn(received))
  for (const envelope of sent) {
    if (isRequest(messageIn(envelope))) invoke(history, node, messageIn(envelope))
  }
  return history
}

function invoke(history: RegisterHistory, client: NodeId, request: RegisterMessage): void {
  if (!history.valid) return
  if (history.inFlight.has(client)) {
    history.valid = false
    return
  }
  const before = new Map<NodeId, number>()
  for (const [other, operations] of history.completed) {
    if (other !== client && operations.length > 0) before.set(other, operations.length - 1)
  }
  history.inFlight.set(client, { put: request.kind === 'put' ? request.value : undefined, before })
  if (!history.completed.has(client)) history.completed.set(client, [])
}

function complete(history: RegisterHistory, client: NodeId, answer: RegisterMessage): void {
  if (!history.valid) return
  const invocation = history.inFlight.get(client)
  if (!invocation) {
    history.valid = false
    return
  }
  history.inFlight.delete(client)
  const got = answer.kind === 'getOk' ? answer.value : undefined
  history.completed.get(client)?.push({ invocation, got })
}

function linearizable(): HistoryInvariant<RegisterHistory> {
  return {
    property: 'linearizability',
    broken: (history) => {
      const clients = [...history.completed.keys()]
      if (!history.valid) {
        const message =
          'a client sent a request while another was pending, or got a response without a request'
        return { nodes: clients, message }
      }
      const verdict = checkLinearizability(timed(history), registerModel)
      switch (verdict.verdict) {
        case 'linearizable':
          return undefined
        case 'violated': {
          const { client } = verdict.unplaced
          return { nodes: [client], message: describe(verdict.unplaced) }
        }
        case 'inconclusive':
          throw new RangeError(`linearizability: ${verdict.reason}`)
      }
    },
  }
}

type RegisterOperation = Operation<RegisterCommand, RegisterResult>

function describe({ client, command, result }: RegisterOperation): string {
  const seen = result?.kind === 'read' ? (result.value ?? 'nothing') : 'an answer'
  return `client ${client}'s ${command.kind} returned ${seen}, which no order of the operations explains`
}

/**
 * Assigns timestamps to a history. The later an operation began, the more operations had completed before it,
 * so that count serves as its invocation time. An operation returns just before the first invocation that it
 * precedes.
 */
export function timed(history: RegisterHistory): History<RegisterCommand, RegisterResult> {
  const callOf = (index: number, { before }: Invocation): number => {
    let earlier = index
    for (const last of before.values()) earlier += last + 1
    return 2 * earlier
  }
  const operations: RegisterOperation[] = []
  const end = 2 * [...history.completed.values()].reduce((sum, { length }) => sum + length, 1)
  for (const [client, completed] of history.completed) {
    for (const [index, { invocation, got }] of completed.entries()) {
      const call = callOf(index, invocation)
      let over = end
      forEachInvocation(history, (other, position, later) => {
        const known =
          other === client ? position > index : (later.before.get(client) ?? -1) >= index
        if (known) over = Math.min(over, callOf(position, later) - 1)
      })
      operations.push({ client, call, return: over, ...outcomeOf(invocation, got) })
    }
  }
  for (const [client, invocation] of history.inFlight) {
    const call = callOf(history.completed.get(client)?.length ?? 0, invocation)
    const { command } = outcomeOf(invocation, undefined)
    operations.push({ client, call, return: undefined, command, result: undefined })
  }
  return operations
}

function forEachInvocation(
  { completed, inFlight }: RegisterHistory,
  visit: (client: NodeId, index: number, invocation: Invocation) => void,
): void {
  for (const [client, operations] of completed) {
    for (const [index, { invocation }] of operations.entries()) visit(client, index, invocation)
    const open = inFlight.get(client)
    if (open) visit(client, operations.length, open)
  }
}

function outcomeOf(
  { put }: Invocation,
  got: string | undefined,
): Pick<RegisterOperation, 'command'> & { readonly result: RegisterResult } {
  if (put === undefined) return { command: { kind: 'read' }, result: { kind: 'read', value: got } }
  return { command: { kind: 'write', value: put }, result: { kind: 'write' } }
}
