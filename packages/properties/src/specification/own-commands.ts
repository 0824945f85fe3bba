/** The commands that a protocol's own clients send, as opposed to the standard requests. */
import { utf8Bytes } from '@quorate/primitives/utf8'
import { DecodeError, decode, type Protocol, type Type } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import type { ClientContext } from '@quorate/protocol-api/contract/specification'
import { drawFields } from './drawn-values.ts'

/** The members of a protocol that say what its clients send. */
export type CommandDeclaration = Pick<
  Protocol,
  'requests' | 'commands' | 'nextCommand' | 'model'
> & {
  readonly node: Pick<Protocol['node'], 'schema'>
}

/** The model checker tries this many drawn commands of each kind, among so many draws. */
export const maxCommandsPerKind = 2
const draws = 16

export const kindOfCommand = (command: unknown) => (command as { readonly kind: string }).kind

/** Whether the author has said what clients send. Those clients are then the default. */
export function declaresCommands({
  commands,
  nextCommand,
  model,
}: Partial<CommandDeclaration>): boolean {
  return Boolean(commands ?? nextCommand ?? model)
}

/** The kinds of command that no standard client sends. */
export function ownKindsOf(protocol: CommandDeclaration): readonly string[] {
  const { node } = protocol
  if (extendsBuiltIn(node) && !declaresCommands(protocol)) return []
  const standard = standardKindsOf(protocol)
  return node.schema.command.kinds.filter((kind) => !standard.includes(kind))
}

export function hasOwnCommands(protocol: CommandDeclaration): boolean {
  return declaresCommands(protocol) || ownKindsOf(protocol).length > 0
}

/** Whether a check runs only the clients that send the protocol's own commands. */
export function hasOnlyOwnCommands(protocol: CommandDeclaration): boolean {
  const { write, propose, submit } = protocol.requests
  if (write || submit) return false
  return declaresCommands(protocol) || (!propose && hasOwnCommands(protocol))
}

/** Whether a client may repeat this command under the same id. The standard clients all do. */
export function isRetried(protocol: Protocol, command: unknown): boolean {
  return retries(protocol) || !ownKindsOf(protocol).includes(kindOfCommand(command))
}

/** Whether clients repeat the protocol's own commands. Those that distrust nodes have to. */
export function retries(protocol: Protocol): boolean {
  return protocol.retries ?? protocol.clients !== undefined
}

function standardKindsOf({ requests }: CommandDeclaration): string[] {
  const body = utf8Bytes('0')
  const forms = [
    () => requests.write?.(body, body),
    () => requests.read?.(body, false, body),
    () => requests.read?.(body, true, body),
    () => requests.propose?.(body),
    () => requests.submit?.(body, 'included'),
    () => requests.submit?.(body, 'final'),
    () => requests.configure?.([0], []),
    () => requests.transfer?.(0),
    () => requests.pay?.(0, 1, 0),
  ]
  return forms.flatMap((form) => {
    try {
      const command = form()
      return command === undefined ? [] : kindOfCommand(command)
    } catch {
      // The form does not accept this sample, and the standard clients report that.
      return []
    }
  })
}

/** Chooses the commands of a protocol's own clients. The simulator and the model checker share it. */
export class OwnCommands {
  readonly #protocol: Protocol
  /** The ways to draw a command from the schema. */
  readonly #forms: readonly ((context: ClientContext) => unknown)[]

  constructor(protocol: Protocol) {
    const { node, requests, proposedValues = ['a', 'b'] } = protocol
    const { alternatives = {} } = node.schema.command as Type<unknown>
    const text = ({ random }: ClientContext) => utf8Bytes(random.pick(proposedValues))
    this.#protocol = protocol
    this.#forms = [
      ...ownKindsOf(protocol).map((kind) => ({ random, nodes }: ClientContext) => ({
        kind,
        ...drawFields(alternatives[kind] ?? {}, random, nodes),
      })),
      // Commands such as a compaction mean nothing without the standard ones.
      ...[requests.propose, requests.write].flatMap((form) =>
        form ? (context: ClientContext) => form(text(context)) : [],
      ),
    ]
  }

  /** Whether a client repeats a request until it has a result. */
  get retries(): boolean {
    return retries(this.#protocol)
  }

  draw(context: ClientContext): unknown {
    const { commands } = this.#protocol
    if (typeof commands === 'function') return commands(context)
    return commands ? context.random.pick(commands) : context.random.pick(this.#forms)(context)
  }

  /** The commands that the model checker tries for one request. */
  alternatives(context: ClientContext): readonly unknown[] {
    const { commands, node } = this.#protocol
    if (Array.isArray(commands)) return commands
    const type = node.schema.command as Type<unknown>
    const kept: unknown[] = []
    for (let i = 0; i < draws; i += 1) {
      const command = this.draw(context)
      const ofKind = kept.filter((one) => kindOfCommand(one) === kindOfCommand(command))
      if (ofKind.length < maxCommandsPerKind && !ofKind.some((one) => type.equal(one, command)))
        kept.push(command)
    }
    return kept
  }

  /**
   * The command that follows from a client's previous request, if any.
   * @param result undefined if the client has given up
   */
  after(context: ClientContext, command: unknown, result: Uint8Array | undefined): unknown {
    const protocol = this.#protocol
    return protocol.nextCommand?.({
      ...context,
      command,
      result: result && decodedResult(protocol, result)?.value,
    })
  }
}

/** A reply's result as the protocol's specification sees it. Undefined if the bytes are not of the declared type. */
export function decodedResult(
  { result }: Pick<Protocol, 'result'>,
  bytes: Uint8Array,
): { readonly value: unknown } | undefined {
  try {
    return { value: result ? decode(result, bytes) : bytes }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
