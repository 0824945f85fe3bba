// The host n1 runs the program of one case, and is started again for the next case.

import { setTimeout as sleep } from 'node:timers/promises'
import oneHost from './one-host.system.mjs'
import { runCases } from './run-cases.mjs'

const controlPort = 9000
const gracePeriodMs = 20_000
/** A process that has run for 10 s is restarted without backoff. */
const uptimeMs = 11_000

export const faults = ['shutdown:n1@every:event-term']

async function startProcess() {
  await sleep(uptimeMs)
  return {
    controlPort,
    terminate: () => console.log('[quorate] event term'),
    // The harness kills the process by itself.
    endGracePeriod() {},
  }
}

export default {
  ...oneHost,
  roles: {
    ...oneHost.roles,
    peer: { command: () => ['./exiting-main.mjs', controlPort], restart: 'always', gracePeriodMs },
  },
  client: () => ({ run: (request) => runCases(request, startProcess) }),
}
