/**
 * The linearizability checker on recorded histories, including the parsing of their text, and on a large
 * simulated one. Every verdict is compared with the known one. The recorded histories are outside data, from
 * `npm run data`. Without them, their rows are left out.
 */

import { guessedObject } from '@quorate/histories/readers/object-functions'
import { guessedFormat } from '@quorate/histories/readers/read-history'
import { formatInteger, secondsText } from '@quorate/primitives/quantity'
import { minOf } from '@quorate/protocol-api'
import {
  checkLinearizability,
  type KeyValueAction,
  type KeyValueOutcome,
  keyValueModel,
  type ModelledHistory,
  type Operation,
  objectHistory,
  readHistory,
} from 'quorate/checkers'
import { Random } from '../packages/primitives/src/random.ts'
import { etcdLogs } from '../packages/primitives/src/testing/etcd-logs.ts'
import { ifPresent, outsideText } from '../packages/primitives/src/testing/outside-data.ts'
import { sized } from './size.ts'

const counted = sized(5, 1)

interface Checked {
  readonly operations: number
  readonly states: number
}

/** Shows the fastest of a few runs. The first run is shown separately, since it includes compilation. */
function measure(what: string, check: () => Checked): void {
  const seconds: number[] = []
  let last: Checked = { operations: 0, states: 0 }
  for (let go = 0; go <= counted; go++) {
    globalThis.gc?.()
    const { user, system } = process.cpuUsage()
    last = check()
    const now = process.cpuUsage()
    seconds.push((now.user - user + now.system - system) / 1_000_000)
  }
  const [first = 0, ...more] = seconds
  process.stdout.write(
    `${what.padEnd(44)} ${secondsText(first * 1e6, { decimals: 3 })} at first, ${secondsText(minOf(more) * 1e6, { decimals: 3 })} warm; ${formatInteger(last.operations)} operations, ${formatInteger(last.states)} states\n`,
  )
}

function expectVerdict(what: string, verdict: string, linearizable: boolean): void {
  if (verdict !== (linearizable ? 'linearizable' : 'violated'))
    throw new Error(`${what}: the verdict is ${verdict}, which is wrong`)
}

function modelled(text: string): ModelledHistory<unknown, unknown> {
  const recorded = readHistory(text, guessedFormat(text))
  return objectHistory(guessedObject(recorded), recorded)
}

function recordedHistories(): void {
  measure(`${etcdLogs.length} Jepsen etcd histories`, () => {
    let [operations, states] = [0, 0]
    for (const { file, text, linearizable } of etcdLogs) {
      const { history, model } = modelled(text as string)
      const result = checkLinearizability(history, model)
      expectVerdict(file, result.verdict, linearizable)
      operations += history.length
      states += result.states
    }
    return { operations, states }
  })

  for (const [file, linearizable] of [
    ['kv-c10-ok.txt', true],
    ['kv-c10-bad.txt', false],
  ] as const) {
    const { history, model } = modelled(outsideText(file) as string)
    const unpartitioned: typeof model = {
      ...model,
      partition: (operations) => [{ name: 'everything', operations }],
    }
    measure(`${file}, 10 clients, keys not told apart`, () => {
      const result = checkLinearizability(history, unpartitioned)
      expectVerdict(file, result.verdict, linearizable)
      return { operations: history.length, states: result.states }
    })
  }
}

type Action = Exclude<KeyValueAction, { kind: 'range' }>
type StoreOperation = Operation<KeyValueAction, KeyValueOutcome>

/**
 * A history of clients of one correct store: each operation takes effect between its call and its
 * return.
 */
function simulatedHistory(operations: number, clients: number, keys: number): StoreOperation[] {
  const random = new Random(1)
  const free = Array.from({ length: clients }, () => random.below(100))
  const planned = Array.from({ length: operations }, (_, number) => {
    const client = number % clients
    const call = free[client] as number
    const instant = call + 1 + random.below(1000)
    const end = instant + 1 + random.below(1000)
    free[client] = end + 1 + random.below(200)
    return { client, call, instant, end, command: action(random, keys, number) }
  })
  const store = new Map<string, string>()
  return planned
    .sort((a, b) => a.instant - b.instant)
    .map(({ client, call, end, command }) => {
      const result = execute(store, command)
      // One answer in a hundred is lost.
      return random.below(100) === 0
        ? { client, call, return: undefined, command, result: undefined }
        : { client, call, return: end, command, result }
    })
}

function action(random: Random, keys: number, number: number): Action {
  const key = `key ${random.below(keys)}`
  const value = `value ${number}`
  const kind = random.below(10)
  if (kind < 5) return { kind: 'get', key }
  if (kind < 8) return { kind: 'put', key, value }
  if (kind < 9) return { kind: 'delete', key }
  return { kind: 'compareAndSwap', key, expected: `value ${random.below(number + 1)}`, value }
}

function execute(store: Map<string, string>, command: Action): KeyValueOutcome {
  const { key } = command
  switch (command.kind) {
    case 'get':
      return { kind: 'get', value: store.get(key) }
    case 'put':
      store.set(key, command.value)
      return { kind: 'put' }
    case 'append':
      store.set(key, (store.get(key) ?? '') + command.value)
      return { kind: 'append' }
    case 'delete':
      return { kind: 'delete', existed: store.delete(key) }
    case 'compareAndSwap': {
      const swapped = store.get(key) === command.expected
      if (swapped) store.set(key, command.value)
      return { kind: 'compareAndSwap', swapped }
    }
  }
}

/** The same history, but one late read returns an old value of its key. */
function withStaleRead(history: readonly StoreOperation[]): StoreOperation[] {
  const isRead = ({ result }: StoreOperation) =>
    result?.kind === 'get' && result.value !== undefined
  const late = history.findLastIndex(isRead)
  const { key } = (history[late] as StoreOperation).command as Action
  const early = history.find((one) => isRead(one) && (one.command as Action).key === key)
  return history.map((one, place) =>
    place === late && early ? { ...one, result: early.result } : one,
  )
}

if (
  etcdLogs.every(({ text }) => text) &&
  outsideText('kv-c10-ok.txt') &&
  outsideText('kv-c10-bad.txt')
)
  recordedHistories()
else process.stdout.write(`recorded histories: left out ${ifPresent}\n`)

const large = simulatedHistory(sized(100_000, 2_000), 50, sized(1000, 100))
for (const [what, history, linearizable] of [
  ['100,000 operations, 1,000 keys, 50 clients', large, true],
  ['the same with one stale read', withStaleRead(large), false],
] as const) {
  measure(what, () => {
    const result = checkLinearizability(history, keyValueModel)
    expectVerdict(what, result.verdict, linearizable)
    return { operations: history.length, states: result.states }
  })
}
