// The cases under Quorate. Each case has a Redis role, and logs the events for which that role's faults wait.

import { setTimeout as sleep } from 'node:timers/promises'
import type { SystemDefinition } from 'quorate/system'
import { type Group, groups, resultOf, type Server, usesSnapshots } from './persistence-cases.ts'

const downtimeMs = 100
/** Long enough for a fault to strike, and for the host to start again. */
const marginMs = 1_000
const syncMs = 3_000

export function faultsOf(group: Group): string[] {
  return Object.values(groups[group]).flatMap(({ config, fault }, host) => [
    `${fault}:n${host}@every:event-stop${host}+${downtimeMs}ms`,
    // With this fault, the harness adds no snapshots of its own.
    ...(usesSnapshots(config) ? [`snapshot:n${host}@every:event-save${host}`] : []),
  ])
}

function serverOf(host: number, port: number): Server {
  const strike = (event: string) => {
    console.log(`[quorate] event ${event}${host}`)
    return sleep(marginMs)
  }
  return {
    port,
    snapshot: () => strike('save'),
    restart: () => strike('stop'),
    awaitSync: () => sleep(syncMs),
  }
}

/** The reply to each request has the results of the cases, in order. */
export function systemOf(group: Group): SystemDefinition {
  const cases = Object.values(groups[group])
  let results: Promise<unknown[]> | undefined
  return {
    roles: Object.fromEntries(
      cases.map(({ config }, host) => [`case${host}`, { service: 'redis', config }]),
    ),
    clients: 1,
    client: ({ servers }) => ({
      run() {
        results ??= Promise.all(
          cases.map((one, host) => resultOf(one, serverOf(host, servers[host]!.port))),
        )
        return results
      },
    }),
    requests: () => () => ({ type: 'run' }),
    properties: { 'the test compares the replies': () => undefined },
    timeoutMs: 600_000,
  }
}
