import type { Random } from '@quorate/primitives/random'
import type {
  HistoryEvent,
  Invocation,
  Workload,
  WorkloadSettings,
} from '../../messages/workload.ts'
import { checkKafka } from './kafka-checker.ts'
import { kafkaClient, type Offset, type Sent } from './kafka-client.ts'
import { KeyPool } from './key-pool.ts'

export const kafka: Workload = {
  name: 'kafka',
  summary: 'serve append-only logs, with offsets that consumers commit',
  readOnly: ['assign'],
  generator,
  finalInvocations,
  keysOf: ({ f, value }) =>
    f === 'send' ? [(value as Sent).key] : f === 'assign' ? (value as string[]) : [],
  client: kafkaClient,
  check: checkKafka,
}

/** Popular keys are soon retired, so a client must often move on if its polls are to overlap with sends. */
const assignProbability = 1 / 16
const maxAssignedKeys = 3

function generator(settings: WorkloadSettings, random: Random): () => Invocation {
  const pool = new KeyPool(settings, random)
  return () => {
    if (random.bernoulli(assignProbability)) {
      const keys = Array.from({ length: maxAssignedKeys }, () => String(pool.keyToRead()))
      return { f: 'assign', value: [...new Set(keys)] }
    }
    if (random.bernoulli(0.5)) return { f: 'poll', value: null }
    const [key, msg] = pool.nextWrite()
    return { f: 'send', value: { key: String(key), msg } }
  }
}

/** A node may need a round trip to a service for each message, and must still answer in time. */
const keysPerFinalPoll = 16

/** Every client reads every log from its start to its last acknowledged offset. */
function finalInvocations(history: readonly HistoryEvent[]): Invocation[] {
  const lastOffsets = new Map<string, Offset>()
  for (const { f, type, value } of history) {
    if (f !== 'send' || type !== 'ok') continue
    const { key, offset } = value as Sent
    if (offset >= (lastOffsets.get(key) ?? offset)) lastOffsets.set(key, offset)
  }
  const entries = [...lastOffsets]
  const invocations: Invocation[] = []
  for (let start = 0; start < entries.length; start += keysPerFinalPoll) {
    const value = Object.fromEntries(entries.slice(start, start + keysPerFinalPoll))
    invocations.push({ f: 'poll-all', value })
  }
  return invocations
}
