import { decode, encode, type NodeId, type Type } from '@quorate/protocol-api'
import { alteredHost, type Breakage, simulatorWith } from './breakage.ts'

/** Hosts that break duty 6: the delivered message differs from the one that was sent. */
export const breakagesOfDuty6: readonly Breakage[] = [
  {
    name: 'receives every message into the same frame',
    detectedBy: [
      'never reuses the bytes of a message',
      'can copy, hash, compare and show a node at any moment',
    ],
    host: simulatorWith((nodeClass) => {
      const type = nodeClass.schema.message as Type<unknown>
      const frame = new Uint8Array(1_000)
      return class extends nodeClass {
        override receive(from: NodeId, message: unknown): void {
          const bytes = encode(type, message)
          frame.set(bytes)
          super.receive(from, decode(type, frame.subarray(0, bytes.length)))
        }
      }
    }),
  },
  {
    name: 'loses the high bits of numbers',
    detectedBy: ['delivers a message of every type as it was sent'],
    host: simulatorWith(
      (nodeClass) =>
        class extends nodeClass {
          override receive(from: NodeId, message: unknown): void {
            const { natural } = message as { natural?: number }
            const cut = natural === undefined ? {} : { natural: natural | 0 }
            super.receive(from, { ...(message as object), ...cut })
          }
        },
    ),
  },
  {
    name: 'truncates long records',
    detectedBy: ['recovers records unchanged by later writes'],
    host: alteredHost((host) => ({
      persist: (record) => {
        const { note } = record as { note?: string }
        return host.persist(note === undefined ? record : { kind: 'note', note: note.slice(0, 20) })
      },
    })),
  },
  {
    name: 'passes every message by reference, whatever the setting',
    detectedBy: [
      'detects a mutated message in a frozen or encoded run',
      'detects a mutated record in a frozen or encoded run',
    ],
    host: simulatorWith(
      (nodeClass) => nodeClass,
      (config) => ({ ...config, passing: 'reference' }),
    ),
  },
  {
    name: 'behaves differently if messages are encoded',
    detectedBy: ['gives the same run by reference, frozen and encoded'],
    host: simulatorWith(
      (nodeClass) => nodeClass,
      (config) =>
        config.passing === 'encoded' ? { ...config, linkMicros: config.linkMicros + 1 } : config,
    ),
  },
]
