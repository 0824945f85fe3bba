import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { alteredHost, type Breakage } from './breakage.ts'

/** Hosts that break duty 5: a step begins while another is still running. */
export const breakagesOfDuty5: readonly Breakage[] = [
  {
    name: 'reports a record as durable while it is being persisted',
    detectedBy: ['tells nothing of the disk inside a step'],
    host: alteredHost((host, running) => ({
      persist: (record) => {
        const position = host.persist(record)
        running().durable(position)
        return position
      },
    })),
  },
  {
    name: 'delivers messages synchronously',
    detectedBy: ['delivers nothing inside a step'],
    host: (() => {
      const running = new Map<NodeId, () => AnyNode>()
      return alteredHost((host, node) => {
        running.set(host.self, node)
        return { sendEagerly: (to, message) => running.get(to)?.().receive(host.self, message) }
      })
    })(),
  },
  {
    name: 'fires a zero-delay timer synchronously',
    detectedBy: ['lets no timer go off inside a step'],
    host: alteredHost((host, running) => ({
      setTimer: (timer, delay) =>
        delay === 0 ? running().timeout(timer) : host.setTimer(timer, delay),
    })),
  },
  {
    name: 'calls template from within mine',
    detectedBy: ['finds no block inside a step'],
    host: alteredHost((host, running) => ({
      mine: (nBits) => {
        host.mine(nBits)
        running().template()
      },
    })),
  },
]
