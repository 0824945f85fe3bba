// The host n1 is the second process. A case logs an event, and a fault of the plan waits for that event.

import { setTimeout as sleep } from 'node:timers/promises'
import { host } from '../recording.mjs'
import oneHost from './one-host.system.mjs'
import { peerServices } from './peer-services.mjs'
import { runCases } from './run-cases.mjs'

const faultMs = 10_000
/** Long enough for a fault to strike, or for a host to start. */
const marginMs = 1_000

export const faults = [
  `kill:n1@every:event-kill+${faultMs}ms`,
  `pause:n1@every:event-stop+${faultMs}ms`,
]

const portOf = (service) => 9000 + Object.keys(peerServices).indexOf(service)

function startServices() {
  for (const [name, create] of Object.entries(peerServices)) create().listen(portOf(name), host)
}

async function strike(event) {
  console.log(`[quorate] event ${event}`)
  await sleep(marginMs)
}

async function startPeer(service) {
  // The previous case may have killed the host.
  await sleep(faultMs + marginMs)
  return {
    port: portOf(service),
    kill: () => strike('kill'),
    async whileStopped(action) {
      await strike('stop')
      await action()
    },
  }
}

export default {
  ...oneHost,
  roles: { ...oneHost.roles, peer: { start: startServices } },
  client: () => ({ run: (request) => runCases(request, startPeer) }),
}
