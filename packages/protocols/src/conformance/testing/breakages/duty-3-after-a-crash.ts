import type { AnyNode, AnyNodeClass, NodeId } from '@quorate/protocol-api'
import { simulatedHost } from '../simulated-host.ts'
import { type AnyHost, altered, alteredHost, type Breakage, simulatorWith } from './breakage.ts'

/** A class whose nodes receive, when they start, all records that any incarnation persisted. */
function remembering(
  revive: (node: AnyNode, persisted: readonly unknown[], life: number) => void,
): (nodeClass: AnyNodeClass) => AnyNodeClass {
  return (nodeClass) => {
    const persisted = new Map<NodeId, unknown[]>()
    const lives = new Map<NodeId, number>()
    return class extends nodeClass {
      constructor(host: AnyHost, parameters: never) {
        const persist = (record: unknown): number => {
          persisted.set(host.self, [...(persisted.get(host.self) ?? []), record])
          return host.persist(record)
        }
        super(altered(host, { persist }), parameters)
      }

      override start(): void {
        const { self } = this.host
        const life = (lives.get(self) ?? 0) + 1
        lives.set(self, life)
        revive(this, persisted.get(self) ?? [], life)
        super.start()
      }
    }
  }
}

interface WithNotes {
  notes: string[]
}

const notesOf = (node: AnyNode): WithNotes => node as unknown as WithNotes

/**
 * Hosts that break duty 3: after a crash a node gets back something other than what was durable.
 */
export const breakagesOfDuty3: readonly Breakage[] = [
  {
    name: 'loses the last durable record',
    detectedBy: [
      'recovers all durable records in order, after every crash',
      'never lets a crash undo what was already sent',
    ],
    host: simulatorWith(remembering((node) => notesOf(node).notes.pop())),
  },
  {
    name: 'recovers records out of order',
    detectedBy: ['recovers all durable records in order, after every crash'],
    host: simulatorWith(remembering((node) => notesOf(node).notes.reverse())),
  },
  {
    name: 'recovers the last unsynced record without the earlier ones',
    detectedBy: ['recovers at most a prefix of the unsynced records'],
    host: simulatorWith(
      remembering((node, persisted) => {
        if (notesOf(node).notes.length < persisted.length) node.apply(persisted.at(-1))
      }),
    ),
  },
  {
    name: 'recovers records that an earlier crash lost',
    detectedBy: ['recovers at most a prefix of the unsynced records'],
    host: simulatorWith(
      remembering((node, persisted, life) => {
        if (life < 3) return
        for (const record of persisted.slice(notesOf(node).notes.length)) node.apply(record)
      }),
    ),
  },
  {
    name: 'keeps memory across a crash',
    detectedBy: ['recovers nothing else: memory and the state machine start empty'],
    host: simulatorWith((nodeClass) => {
      const kept = new Map<NodeId, Uint8Array[]>()
      return class extends nodeClass {
        override start(): void {
          const node = this as unknown as { kept: Uint8Array[] }
          node.kept = kept.get(this.host.self) ?? node.kept
          kept.set(this.host.self, node.kept)
          super.start()
        }
      }
    }),
  },
  {
    name: 'keeps the application across a crash',
    detectedBy: ['recovers nothing else: memory and the state machine start empty'],
    host: (() => {
      const applications = new Map<AnyHost, AnyHost['application']>()
      return alteredHost((host) => {
        const application = applications.get(host) ?? host.application
        applications.set(host, application)
        return { application }
      })
    })(),
  },
  {
    name: 'keeps timers across a crash',
    detectedBy: ['lets timers die with their node'],
    host: simulatorWith((nodeClass) => {
      const armed = new Map<NodeId, Map<string, number>>()
      return class extends nodeClass {
        constructor(host: AnyHost, parameters: never) {
          const timers = armed.get(host.self) ?? new Map<string, number>()
          armed.set(host.self, timers)
          const setTimer = (timer: string, delay: number): void => {
            host.setTimer(timer, delay)
            timers.set(timer, delay)
          }
          super(altered(host, { setTimer }), parameters)
        }

        override start(): void {
          super.start()
          for (const [timer, delay] of armed.get(this.host.self) ?? []) {
            this.host.setTimer(timer, delay)
          }
        }
      }
    }),
  },
  {
    name: 'starts a node twice in its second incarnation',
    detectedBy: ['starts a node once in each incarnation, before anything else'],
    host: simulatorWith((nodeClass) => {
      const lives = new Map<NodeId, number>()
      return class extends nodeClass {
        override start(): void {
          const life = (lives.get(this.host.self) ?? 0) + 1
          lives.set(this.host.self, life)
          super.start()
          if (life > 1) super.start()
        }
      }
    }),
  },
  {
    name: 'reports the positions of the last incarnation to the next',
    detectedBy: ['never completes an fsync of an earlier incarnation'],
    host: simulatorWith((nodeClass) => {
      const latest = new Map<NodeId, number>()
      return class extends nodeClass {
        constructor(host: AnyHost, parameters: never) {
          const persist = (record: unknown): number => {
            const position = host.persist(record)
            latest.set(host.self, position)
            return position
          }
          super(altered(host, { persist }), parameters)
        }

        override start(): void {
          super.start()
          const position = latest.get(this.host.self)
          if (position !== undefined) this.durable(position + 1)
        }
      }
    }),
  },
  {
    name: 'delivers messages that arrived during an outage to the next incarnation',
    detectedBy: ['lets a node that is down do nothing, and keeps nothing for it'],
    host: {
      ...simulatedHost,
      async start(nodeClass, config, listener) {
        const system = await simulatedHost.start(nodeClass, config, listener)
        const waiting: (() => void | Promise<void>)[] = []
        return {
          ...system,
          propose: (node, command, request) => {
            const ask = () => system.propose(node, command, request)
            if (system.node(node) === undefined) waiting.push(ask)
            else return ask()
          },
          restart: async (node) => {
            await system.restart(node)
            for (const ask of waiting.splice(0)) await ask()
          },
        }
      },
    },
  },
]
