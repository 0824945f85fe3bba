// Legacy, and frozen: the verbs of the line protocol. See line-connection.ts.

import {
  decodeResult,
  encodeCommand,
  type KeyValueCommand,
  KeyValueFormatError,
} from '@quorate/core/machines'
import { decode, type Protocol, type RequestId } from '@quorate/core/model'
import { Balance, Receipt } from '@quorate/core/protocols/nakamoto/nakamoto.messages'
import {
  formatLine,
  formatSentence,
  LineError,
  unescapeWord,
} from '../../wire/legacy/line-format.ts'
import { unsignedRefusal } from '../signed-methods.ts'
import { dummyRead } from './line-reads.ts'

/** A parsed request line. */
export interface LineRequest {
  /** The request id, which deduplicates retries. If the line has none, the node chooses one. */
  readonly name: RequestId | undefined
  readonly action: Action
}

export type Action =
  /** Propose the command to the node, and answer with its result. */
  | {
      readonly kind: 'propose'
      readonly command: unknown
      /** A read may be repeated; a write must not be done twice. */
      readonly effect: 'read' | 'write'
      /** If the command only confirms a read, the query to run on the local store afterwards. */
      readonly question?: Uint8Array
      answer(result: Uint8Array): string
    }
  /** Return the status of this node. */
  | { readonly kind: 'status' }
  /** Return the block at this height of this node's chain; undefined for the tip. */
  | { readonly kind: 'block'; readonly height: number | undefined }
  /** Fault injection: `cut` stops all messages between this node and the peer, until `heal`. */
  | { readonly kind: 'cut' | 'heal'; readonly peer: number }

interface Verb {
  /** The words after the verb, by name. */
  readonly operands: readonly string[]
  action(operands: readonly string[]): Action
}

/** Parses request lines. The available verbs depend on the protocol. */
export class LineParser {
  readonly #verbs: Map<string, Verb>

  constructor(protocol: Protocol, allowFaults: boolean) {
    this.#verbs = new Map([
      ...Object.entries(keyValueVerbs(protocol)),
      ...Object.entries(chainVerbs(protocol)),
      ['status', { operands: [], action: () => ({ kind: 'status' }) }],
      ...(allowFaults ? Object.entries(faultVerbs) : []),
    ])
  }

  /** @throws LineError with a message that shows the correct syntax */
  parse(line: string): LineRequest {
    const words = line.split(' ')
    const requestId = words[0]?.startsWith('@')
      ? parseRequestId(words.shift() as string)
      : undefined
    const [verb = '', ...rest] = words
    const known = this.#verbs.get(verb)
    if (known === undefined) {
      throw new LineError(`unknown verb '${verb}': there are ${[...this.#verbs.keys()].join(', ')}`)
    }
    if (rest.length !== known.operands.length) {
      throw new LineError(
        `write '${[verb, ...known.operands].join(' ')}', with one space between words`,
      )
    }
    try {
      return { name: requestId, action: known.action(rest.map(unescapeWord)) }
    } catch (error) {
      if (error instanceof KeyValueFormatError) throw new LineError(error.message)
      throw error
    }
  }
}

function parseRequestId(word: string): RequestId {
  const match = /^@(\d{1,16}):(\d{1,16})$/.exec(word)
  const client = Number(match?.[1])
  const sequence = Number(match?.[2])
  if (!Number.isSafeInteger(client) || !Number.isSafeInteger(sequence)) {
    throw new LineError(`'${word}' is not a request id: write @CLIENT:SEQUENCE, two numbers`)
  }
  return { client, sequence }
}

function keyValueVerbs(protocol: Protocol): Record<string, Verb> {
  const { requests, shape, clients } = protocol
  const { write } = requests
  if (write === undefined) return {}
  const read = requests.read ?? ((body: Uint8Array) => write(body))
  const verb = (
    operands: readonly string[],
    effect: 'read' | 'write',
    commandOf: (operands: readonly string[]) => KeyValueCommand,
  ): Verb => ({
    operands,
    action: (given) => {
      if (clients?.signs) throw new LineError(unsignedRefusal(protocol))
      const body = encodeCommand(commandOf(given))
      if (effect === 'read' && shape === 'log' && requests.read) {
        return {
          kind: 'propose',
          command: read(dummyRead, false),
          effect,
          question: body,
          answer: keyValueAnswer,
        }
      }
      const command = effect === 'read' ? read(body, false) : write(body)
      return { kind: 'propose', command, effect, answer: keyValueAnswer }
    },
  })
  const text = (words: readonly string[], index: number): string => words[index] as string
  return {
    get: verb(['KEY'], 'read', (w) => ({ kind: 'get', key: text(w, 0) })),
    put: verb(['KEY', 'VALUE'], 'write', (w) => ({
      kind: 'put',
      key: text(w, 0),
      value: text(w, 1),
    })),
    delete: verb(['KEY'], 'write', (w) => ({ kind: 'delete', key: text(w, 0) })),
    // Puts a value only if the key is absent.
    create: verb(['KEY', 'VALUE'], 'write', (w) => ({
      kind: 'compareAndSwap',
      key: text(w, 0),
      expected: undefined,
      value: text(w, 1),
    })),
    cas: verb(['KEY', 'OLD', 'NEW'], 'write', (w) => ({
      kind: 'compareAndSwap',
      key: text(w, 0),
      expected: text(w, 1),
      value: text(w, 2),
    })),
    range: verb(['PREFIX', 'LIMIT'], 'read', (w) => ({
      kind: 'range',
      prefix: text(w, 0),
      limit: natural(text(w, 1), 'LIMIT'),
    })),
  }
}

function keyValueAnswer(bytes: Uint8Array): string {
  const result = decodeResult(bytes)
  switch (result.kind) {
    case 'get':
      return formatLine(result.value === undefined ? ['none'] : ['ok', result.value])
    case 'put':
      return formatLine(['ok'])
    case 'delete':
      return formatLine([result.existed ? 'ok' : 'none'])
    case 'compareAndSwap':
      return formatLine(['ok', result.swapped ? 'swapped' : 'unchanged'])
    case 'range':
      return formatLine([
        'ok',
        result.more ? 'more' : 'all',
        ...result.entries.flatMap(({ key, value }) => [key, value]),
      ])
    case 'error':
      return formatSentence('error', result.reason)
  }
}

function chainVerbs({ node, requests, chainOf }: Protocol): Record<string, Verb> {
  const { pay } = requests
  return {
    ...(node.schema.command.kinds.includes('balance') && {
      balance: {
        operands: ['NODE'],
        action: ([owner = '']) => ({
          kind: 'propose',
          command: { kind: 'balance', owner: natural(owner, 'NODE') },
          effect: 'read',
          answer: (bytes) => {
            const { satoshis, coins } = decode(Balance, bytes)
            return formatLine(['ok', String(satoshis), String(coins)])
          },
        }),
      } satisfies Verb,
    }),
    ...(pay && {
      pay: {
        operands: ['TO', 'AMOUNT', 'FEE'],
        action: ([to = '', amount = '', fee = '']) => ({
          kind: 'propose',
          command: pay(natural(to, 'TO'), natural(amount, 'AMOUNT'), natural(fee, 'FEE')),
          effect: 'write',
          answer: (bytes) => {
            const { block, height } = decode(Receipt, bytes)
            return formatLine(['ok', block, String(height)])
          },
        }),
      } satisfies Verb,
    }),
    ...(chainOf && {
      tip: { operands: [], action: () => ({ kind: 'block', height: undefined }) } satisfies Verb,
      block: {
        operands: ['HEIGHT'],
        action: ([height = '']) => ({ kind: 'block', height: natural(height, 'HEIGHT') }),
      } satisfies Verb,
    }),
  }
}

const faultVerbs: Record<string, Verb> = {
  cut: {
    operands: ['NODE'],
    action: ([peer = '']) => ({ kind: 'cut', peer: natural(peer, 'NODE') }),
  },
  heal: {
    operands: ['NODE'],
    action: ([peer = '']) => ({ kind: 'heal', peer: natural(peer, 'NODE') }),
  },
}

function natural(word: string, what: string): number {
  const value = /^\d{1,16}$/.test(word) ? Number(word) : Number.NaN
  if (!Number.isSafeInteger(value)) {
    throw new LineError(`${what} is '${word}': it must be a natural number`)
  }
  return value
}
