// Three real replicas under faults, while an operator upgrades, restores and misconfigures them.
// One more host has the clients and the operator, so it needs several requests at a time: see `searchFlags`.
import { randomInt } from 'node:crypto'
import { DefiniteFailure, defineSystem } from 'quorate/system'
import { Agent } from './agent.ts'
import { serve } from './calls.ts'
import type { Deployment } from './deployment.ts'
import { declareCases } from './facts.ts'
import { allHosts, Hosts, maxWaitMs } from './hosts.ts'
import { type Action, Operator } from './operator.ts'
import { drawRequests } from './requests.ts'

/** @param snapshotEntriesChoices the seed draws the replicas' `snapshotEntries` from these */
export const replicasSystem = (snapshotEntriesChoices: readonly number[]) =>
  defineSystem({
    roles: { replica: { count: 3, start: ({ index, port }) => serve(new Agent(index), port) } },
    clients: 1,
    faults: ['partition', 'kill', 'pause', 'power-loss', 'reset', 'disk-slow', 'clock'],
    // An action waits for several things in turn, and reports a violation itself if one of them takes too long.
    timeoutMs: 5 * maxWaitMs,

    async client({ servers }) {
      declareCases()
      const hosts = new Hosts(
        servers.map(({ port }) => port),
        firstDeployment(snapshotEntriesChoices),
      )
      await hosts.deploy(allHosts, {})
      const operator = new Operator(hosts)
      return {
        async pay({ host, id }: { host: number; id: number }) {
          try {
            return (await hosts.pay(host, id)).position
          } catch (error) {
            const { name, message } = error as Error
            if (name !== 'RefusedError') throw error
            hosts.checker.refused(id)
            throw new DefiniteFailure(message)
          }
        },
        read: async ({ host }: { host: number }) => (await hosts.read(host)).payments.length,
        operate: ({ action }: { action: Action }) => operator.perform(action),
      }
    },

    requests: drawRequests,
    readOnly: ['read'],
    finalRequests: allHosts.map((host) => ({ type: 'read' as const, host })),
    // The other properties are checked as the run goes: see `AnswerChecker`, `Agent` and `awaitHealth`.
    properties: {
      'each action of the operator ends'(operations) {
        const broken = operations.find(
          ({ request, outcome }) => request.type === 'operate' && outcome === 'info',
        )
        return (
          broken && { message: 'an action threw an error, or never ended', operations: [broken] }
        )
      },

      'all replicas end with the same number of payments'(operations) {
        const reads = operations.filter(({ isFinal, outcome }) => isFinal && outcome === 'ok')
        const counts = new Set(reads.map(({ reply }) => reply))
        if (counts.size <= 1) return undefined
        return { message: `they have ${[...counts].join(' and ')} payments`, operations: reads }
      },
    },
  })

function firstDeployment(snapshotEntriesChoices: readonly number[]): Deployment {
  return {
    serial: 0,
    isRunning: false,
    release: { version: 1 },
    directory: 'data',
    generation: 0,
    start: 'bootstrap',
    // In virtual time, `randomInt` follows the seed.
    snapshotEntries: snapshotEntriesChoices[randomInt(snapshotEntriesChoices.length)] as number,
    expectedFailure: undefined,
  }
}
