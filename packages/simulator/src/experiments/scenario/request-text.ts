import { readUtf8, utf8Bytes } from '@quorate/primitives/utf8'
import type { NodeId, RequestForms, Signature } from '@quorate/protocol-api'
import {
  decodeCommand,
  encodeCommand,
  type KeyValueCommand,
} from '@quorate/state-machines/key-value-command'

/** A client request, before it is turned into a protocol's command. */
export type ParsedRequest =
  | {
      readonly kind: 'write'
      readonly command: KeyValueCommand
      /** The client's session, counted from 1. A client starts a new one if the last has expired. */
      readonly session: number
    }
  | { readonly kind: 'read'; readonly command: KeyValueCommand; readonly lease: boolean }
  | { readonly kind: 'propose'; readonly value: string }
  | {
      readonly kind: 'configure'
      readonly voters: readonly NodeId[]
      readonly learners: readonly NodeId[]
    }
  | { readonly kind: 'transfer'; readonly to: NodeId | undefined }

/** The syntax of each request, for error messages. */
const forms =
  'put k1 v1, put k1 v1 in session 2, get k1, get k1 by lease, delete k1, swap k1 v1 v2 (or absent v2), propose blue, configure 0,1 or 0,1|2, transfer, transfer 2'

/** Wraps a protocol's request forms, and remembers each command's request as text that `parseRequest` accepts. */
export class RememberedForms {
  readonly forms: RequestForms
  private readonly texts = new WeakMap<object, string>()

  constructor(forms: RequestForms) {
    const { write, read, propose, configure, transfer, pay, submit } = forms
    const remembered = <C>(command: C, text: string): C => {
      this.texts.set(command as object, text)
      return command
    }
    this.forms = {
      // Steps cannot list transactions, so they need no text.
      ...(submit && { submit }),
      ...(write && {
        write: (body: Uint8Array, signature?: Signature) =>
          remembered(write(body, signature), keyValueText(decodeCommand(body))),
      }),
      ...(read && {
        read: (body: Uint8Array, lease: boolean, signature?: Signature) => {
          const text = keyValueText(decodeCommand(body))
          return remembered(read(body, lease, signature), lease ? `${text} by lease` : text)
        },
      }),
      ...(propose && {
        propose: (value: Uint8Array) =>
          remembered(propose(value), `propose ${readUtf8(value, 0, value.length)}`),
      }),
      ...(configure && {
        configure: (voters: readonly NodeId[], learners: readonly NodeId[]) => {
          const text = [voters, learners].filter((nodes) => nodes.length > 0).join('|')
          return remembered(configure(voters, learners), `configure ${text}`)
        },
      }),
      ...(transfer && {
        transfer: (to: NodeId | undefined) =>
          remembered(transfer(to), to === undefined ? 'transfer' : `transfer ${to}`),
      }),
      ...(pay && { pay }),
    }
  }

  /** The text that a command was made from; undefined if these forms did not make it. */
  textOf(command: unknown): string | undefined {
    return this.texts.get(command as object)
  }
}

function keyValueText(command: KeyValueCommand): string {
  switch (command.kind) {
    case 'get':
    case 'delete':
      return `${command.kind} ${command.key}`
    case 'put':
      return `put ${command.key} ${command.value}`
    case 'compareAndSwap':
      return `swap ${command.key} ${command.expected ?? 'absent'} ${command.value}`
    case 'range':
      return `range ${command.prefix} ${command.limit}`
  }
}

/**
 * Parses a client request.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseRequest(text: string): ParsedRequest {
  const asked = requestIn(text)
  if (!asked) throw new RangeError(`'${text}' is not a request: expected a value like ${forms}`)
  return asked
}

function requestIn(text: string): ParsedRequest | undefined {
  const [kind, first, second, third, fourth] = text.split(' ')
  if (kind === 'propose') return { kind, value: text.slice('propose '.length) }
  if (kind === 'transfer' && second === undefined && /^\d*$/.test(first ?? ''))
    return { kind, to: first === undefined ? undefined : Number(first) }
  if (first === undefined) return undefined
  if (kind === 'configure' && second === undefined) {
    const [voters = [], learners = [], more] = first
      .split('|')
      .map((nodes) => nodes.split(',').map(Number))
    return !more && [...voters, ...learners].every(Number.isSafeInteger)
      ? { kind, voters, learners }
      : undefined
  }
  if (
    kind === 'get' &&
    (second === undefined || (second === 'by' && third === 'lease' && fourth === undefined))
  )
    return { kind: 'read', command: { kind, key: first }, lease: second !== undefined }
  const [write = '', session = '1', ...rest] = text.split(' in session ')
  const command = writeIn(write.split(' '))
  if (!command || rest.length > 0 || !/^[1-9]\d*$/.test(session)) return undefined
  return { kind: 'write', command, session: Number(session) }
}

function writeIn([kind, key, first, second, more]: readonly string[]): KeyValueCommand | undefined {
  if (key === undefined || more !== undefined) return undefined
  if (kind === 'delete' && first === undefined) return { kind, key }
  if (first === undefined) return undefined
  if (kind === 'put' && second === undefined) return { kind, key, value: first }
  if (kind !== 'swap' || second === undefined) return undefined
  const expected = first === 'absent' ? undefined : first
  return { kind: 'compareAndSwap', key, expected, value: second }
}

/** A request as a command of the protocol; undefined if the protocol has none for it. */
export function commandOf(
  asked: ParsedRequest,
  { write, read, propose, configure, transfer }: RequestForms,
  signature?: Signature,
): unknown {
  switch (asked.kind) {
    case 'write':
      return write?.(encodeCommand(asked.command), signature)
    case 'read':
      return read?.(encodeCommand(asked.command), asked.lease, signature)
    case 'propose':
      return propose?.(utf8Bytes(asked.value))
    case 'configure':
      return configure?.(asked.voters, asked.learners)
    case 'transfer':
      return transfer?.(asked.to)
  }
}
