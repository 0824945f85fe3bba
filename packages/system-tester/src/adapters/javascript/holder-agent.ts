import type { HolderReport } from '../../messages/holder-reports.ts'
import { type HolderAgent, holderAgentKey } from '../../system/holders.ts'
import type { Leader } from '../../system/index.ts'
import type { HostSettings } from '../lockstep/adapter.ts'
import type { HarnessLink } from './harness-link.ts'

const { inspect } = process.getBuiltinModule('node:util')

const functionOf = { lock: 'acquired', election: 'elected' } as const

/** Lets `acquired` and `elected` of `quorate/system` reach the harness, from any module of the host's program. */
export function installHolderAgent(link: HarnessLink, { leasesMs }: HostSettings): void {
  const send = (report: HolderReport) => link.send(`${JSON.stringify(report)}\n`)
  // The program may replace the global function later, for example with a mock.
  const wait = setTimeout
  let count = 0
  const leaderOf = (holder: number, leaseMs: number): Leader => ({
    async act<Result>(run: () => Result): Promise<Awaited<Result>> {
      if (typeof run !== 'function')
        link.stop('called act() without a function: write holder.act(() => write())')
      const action = ++count
      send({ holder, type: 'acting', action })
      // A real process can stall between any two instructions, but a fault strikes only between two steps.
      const sinceMicros = link.monotonicMicros
      link.sleep(1)
      // A peer may have closed an idle connection meanwhile. A write to it would fail, and so hide a missing fence.
      if (link.monotonicMicros - sinceMicros > 1_000 * leaseMs)
        await new Promise((resolve) => wait(resolve, 0))
      send({ holder, type: 'begun', action })
      try {
        const result = await run()
        const doubtfulResult = result === 0 || result === null ? String(result) : undefined
        send({ holder, type: result === false ? 'refused' : 'accepted', action, doubtfulResult })
        return result
      } catch (error) {
        send({ holder, type: 'failed', action })
        throw error
      }
    },
    steppedDown: () => send({ holder, type: 'stepped-down' }),
  })
  const agent: HolderAgent = (kind, name, token) => {
    const type = functionOf[kind]
    const leaseMs = leasesMs[kind]
    if (leaseMs === undefined)
      return link.stop(
        `called ${type}(), but the system has no ${kind}: add ${kind}: { leaseMs: ... } to it`,
      )
    if (typeof name !== 'string')
      return link.stop(
        `called ${type}() with a ${typeof name} as the name, which must be a string. The token comes second`,
      )
    if (token !== undefined && !isInteger(token))
      link.stop(
        `called ${type}() with the token ${inspect(token)}, but a fencing token must be an integer`,
      )
    const holder = ++count
    send({ holder, type, name, token: token?.toString() })
    return leaderOf(holder, leaseMs)
  }
  Reflect.set(globalThis, holderAgentKey, agent)
}

function isInteger(token: unknown): boolean {
  if (typeof token === 'string') return /^-?\d+$/.test(token)
  return typeof token === 'bigint' || Number.isSafeInteger(token)
}
