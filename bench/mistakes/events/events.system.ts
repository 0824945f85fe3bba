import { defineSystem } from 'quorate/system'
import { portOf } from '../ports.ts'
import { eventsClient } from './client.ts'

export default defineSystem({
  roles: {
    collector: {
      command: () => ['./collector.ts'],
      env: (host) => ({ PORT: host.port, WAREHOUSE_PORT: portOf('warehouse', host) }),
    },
    warehouse: {
      command: () => ['./warehouse.ts'],
      env: ({ port }) => ({ PORT: port }),
      crashes: 'never',
    },
  },
  // The buffer is in memory, so a kill loses events. So does an outage that outlasts the grace period.
  faults: ['shutdown'],

  client: (host) => eventsClient(host.server.port, portOf('warehouse', host)),

  requests() {
    let id = 0
    return () => ({ type: 'track', id: ++id })
  },
  readOnly: ['list'],
  finalRequests: [{ type: 'track', id: 0 }, { type: 'list' }],

  properties: {
    'every acknowledged event is stored'(operations) {
      const list = operations.findLast(
        ({ request, isFinal, reply }) => request.type === 'list' && isFinal && reply,
      )
      if (list === undefined) return undefined
      const stored = new Set<number>(list.reply)
      for (const track of operations) {
        const { request, outcome } = track
        if (request.type === 'track' && outcome === 'ok' && !stored.has(request.id))
          return { message: `event ${request.id} is lost`, operations: [track, list] }
      }
      return undefined
    },
  },
})
