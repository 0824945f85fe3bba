import type { Random } from '@quorate/primitives/random'
import type { Json } from '../../messages/json.ts'
import type { Service } from '../../messages/workload.ts'
import { effectOf, errorReply, keyValueService } from './key-value-service.ts'
import { newLwwKv } from './lww-kv.ts'
import { newSeqKv } from './seq-kv.ts'

/** The services of one run, by the names that nodes send to. */
export function newServices(random: Random): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', newLinKv()],
    ['seq-kv', newSeqKv(random.split('seq-kv'))],
    ['lww-kv', newLwwKv(random.split('lww-kv'))],
    ['lin-tso', newTimestampOracle()],
  ])
}

function newLinKv(): Service {
  const values = new Map<string, Json>()
  return keyValueService((_, request) => {
    const { reply, written } = effectOf(request, values.get(request.key))
    if (written !== undefined) values.set(request.key, written)
    return reply
  })
}

function newTimestampOracle(): Service {
  let next = 0
  return (_, { type }) =>
    type === 'ts'
      ? { type: 'ts_ok', ts: next++ }
      : errorReply('not-supported', 'the "type" must be "ts"')
}
