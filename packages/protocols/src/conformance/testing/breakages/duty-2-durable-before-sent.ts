import type { NodeId } from '@quorate/protocol-api'
import { type AnyHost, altered, alteredHost, type Breakage, simulatorWith } from './breakage.ts'

/** Hosts that break duty 2: messages that leave before the records that they depend on are durable. */
export const breakagesOfDuty2: readonly Breakage[] = [
  {
    name: 'sends before earlier records are durable',
    detectedBy: [
      'holds messages and replies until earlier records are durable',
      'holds what a later step sends while an fsync is in flight',
      'never lets a crash undo what was already sent',
    ],
    host: alteredHost((host) => ({
      send: (to, message) => host.sendEagerly(to, message),
    })),
  },
  {
    name: 'replies before earlier records are durable',
    detectedBy: [
      'holds messages and replies until earlier records are durable',
      'never lets a crash undo what was already sent',
    ],
    host: alteredHost((host) => ({
      reply: (request, outcome) => host.replyEagerly(request, outcome),
    })),
  },
  {
    name: 'waits only for the records of the same step',
    detectedBy: ['holds what a later step sends while an fsync is in flight'],
    host: simulatorWith((nodeClass) => {
      const recording = new Set<NodeId>()
      return class extends nodeClass {
        constructor(host: AnyHost, parameters: never) {
          const changes: Partial<AnyHost> = {
            persist: (record) => {
              recording.add(host.self)
              return host.persist(record)
            },
            send: (to, message) =>
              recording.has(host.self) ? host.send(to, message) : host.sendEagerly(to, message),
          }
          super(altered(host, changes), parameters)
        }

        override propose(command: unknown, request: never): void {
          recording.delete(this.host.self)
          super.propose(command, request)
        }
      }
    }),
  },
  {
    name: 'drops a message to the sender itself',
    detectedBy: [
      'delivers a message to the sender itself in a later step, once earlier records are durable',
    ],
    host: alteredHost((host) => ({
      send: (to, message) => {
        if (to !== host.self) host.send(to, message)
      },
    })),
  },
  {
    name: 'holds eager messages back',
    detectedBy: ['sends eager messages and replies at once'],
    host: alteredHost((host) => ({ sendEagerly: (to, message) => host.send(to, message) })),
  },
  {
    name: 'counts records from 0',
    detectedBy: ['counts records from 1, and reports durability in order and never too early'],
    host: alteredHost((host) => ({ persist: (record) => host.persist(record) - 1 })),
  },
  {
    name: 'never reports durability',
    detectedBy: ['counts records from 1, and reports durability in order and never too early'],
    host: simulatorWith(
      (nodeClass) =>
        class extends nodeClass {
          override durable(): void {}
        },
    ),
  },
  {
    name: 'reports one record more than is durable',
    detectedBy: ['counts records from 1, and reports durability in order and never too early'],
    host: simulatorWith(
      (nodeClass) =>
        class extends nodeClass {
          override durable(position: number): void {
            super.durable(position + 1)
          }
        },
    ),
  },
  {
    name: 'sends in a new incarnation what an earlier one held back',
    detectedBy: ['sends nothing in a new incarnation that an earlier one held back'],
    host: simulatorWith((nodeClass) => {
      const sent: { readonly from: NodeId; readonly to: NodeId; readonly message: unknown }[] = []
      return class extends nodeClass {
        constructor(host: AnyHost, parameters: never) {
          const send = (to: NodeId, message: unknown): void => {
            sent.push({ from: host.self, to, message })
            host.send(to, message)
          }
          super(altered(host, { send }), parameters)
        }

        override start(): void {
          super.start()
          for (const { from, to, message } of sent) {
            if (from === this.host.self) this.host.sendEagerly(to, message)
          }
        }
      }
    }),
  },
]
